package zkwatch

import (
	"context"
	"errors"
	"slices"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// failReads answers the next reads of a path with a code, after it has let some pass. Other
// requests go to the hook that was there before.
func failReads(l *lab, path string, code model.Code, skip, times int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.intercept
	l.intercept = func(r server.Request) (v server.Verdict) {
		if before != nil {
			v = before(r)
		}
		if v.Code != server.OK || times == 0 || r.Op == server.OpAddWatch || !slices.Contains(r.Paths, path) {
			return v
		}
		if skip--; skip < 0 {
			times--
			v.Code = code
		}
		return v
	}
}

// readers read the topics of a cluster in each way, and return an error unless they saw topic a.
var readers = map[string]func(*Conn) error{
	"ReadTree": func(c *Conn) error {
		znodes, err := c.ReadTree(context.Background(), []string{model.TopicsPath}, nil)
		if err == nil && (len(znodes) != 2 || znodes[0].Err != nil) {
			return errIncomplete
		}
		return err
	},
	"Mirror": func(c *Conn) error {
		m, err := c.Mirror(MirrorOptions{Paths: []string{model.TopicsPath}})
		if err != nil {
			return err
		}
		defer m.Close()
		result := errIncomplete
		for changes := range m.Changes() {
			if slices.ContainsFunc(changes, func(ch Change) bool { return ch.Path == model.TopicPath("a") }) {
				result = nil
			}
			if slices.ContainsFunc(changes, func(ch Change) bool { return ch.Mark == Synced }) {
				return result
			}
		}
		return m.Err()
	},
	"Do":      func(c *Conn) error { return errorOf(c.Do(call(children(model.TopicsPath)))) },
	"Do many": func(c *Conn) error { return errorOf(c.Do(call(get(model.TopicsPath), get(model.TopicPath("a"))))) },
	"Grants": func(c *Conn) error {
		grants, err := c.Grants(context.Background(), model.TopicsPath)
		if err == nil && len(grants) == 0 {
			return errIncomplete
		}
		return err
	},
}

var errIncomplete = errors.New("the result is incomplete, and there is no error")

func errorOf(r model.Result) error {
	if code := r.Ops[0].Code; code != model.CodeOK {
		return &PathError{Code: code}
	}
	return nil
}

func TestFailedReadsAreRepeated(t *testing.T) {
	for name, read := range readers {
		for skip := range 2 { // the second read of a parent lists its children
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				ways(t, func(t *testing.T, l *lab) {
					l.seed("/brokers/topics/a=1")
					failReads(l, model.TopicsPath, model.CodeThrottledOp, skip, 3)
					if err := read(l.connect(Options{SessionTimeout: limit})); err != nil {
						t.Error(err)
					}
				})
			})
		}
	}
}

// hurried has short pauses between its tries, and no timeout that a slow machine could reach.
func hurried(l *lab) *Conn {
	return l.connect(Options{SessionTimeout: limit, maxRetryPause: 1})
}

func TestAReadThatKeepsFailingIsAnError(t *testing.T) {
	for name, read := range readers {
		for _, code := range []model.Code{model.CodeThrottledOp, model.CodeSystemError} {
			t.Run(name, func(t *testing.T) {
				ways(t, func(t *testing.T, l *lab) {
					l.seed("/brokers/topics/a=1")
					failReads(l, model.TopicsPath, code, 0, -1)
					err := read(hurried(l))
					if e, ok := errors.AsType[*PathError](err); !ok || e.Code != code {
						t.Errorf("error %v, want %s", err, code)
					}
				})
			})
		}
	}
}

func TestAListWithoutPermissionIsNotEmpty(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		l.seed("/brokers/topics/a=1")
		failReads(l, model.TopicsPath, model.CodeNoAuth, 1, -1)
		znodes, err := hurried(l).ReadTree(context.Background(), []string{model.TopicsPath}, nil)
		if err != nil || len(znodes) != 1 || znodes[0].Model().Err != "NOAUTH" {
			t.Errorf("%+v, %v", znodes, err)
		}
	})
}

func TestMirrorSaysThatItIsBehindWhileAReadFails(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		l.seed("/controller=1")
		m, err := hurried(l).Mirror(MirrorOptions{Paths: []string{model.ControllerPath}})
		if err != nil {
			t.Fatal(err)
		}
		var data string
		until := func(mark Mark) {
			within(t, "the wait for a mark", func() {
				for changes := range m.Changes() {
					for _, ch := range changes {
						if ch.Mark == NoMark {
							data = string(ch.Data)
						}
					}
					if slices.ContainsFunc(changes, func(ch Change) bool { return ch.Mark == mark }) {
						return
					}
				}
			})
		}
		until(Synced)
		failReads(l, model.ControllerPath, model.CodeThrottledOp, 0, -1)
		l.set(model.ControllerPath, "2")
		if until(Lost); data != "1" {
			t.Errorf("data %q while it can't be read", data)
		}
		l.onRequest(nil)
		if until(Synced); data != "2" {
			t.Errorf("data %q afterwards", data)
		}
	})
}

func TestRepeatedReadAnswersItsOwnZnode(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		l.seed("/brokers/topics/a=a", "/brokers/topics/b=b", "/brokers/topics/c=c", "/brokers/topics/d=d")
		failReads(l, model.TopicPath("b"), model.CodeThrottledOp, 0, 2)
		failReads(l, model.TopicPath("d"), model.CodeThrottledOp, 0, 3)
		znodes, err := hurried(l).ReadTree(t.Context(), []string{model.TopicsPath}, nil)
		if err != nil || len(znodes) != 5 {
			t.Fatalf("%+v, %v", znodes, err)
		}
		for _, z := range znodes[1:] {
			if string(z.Data) != model.ChildName(z.Path) {
				t.Errorf("%s has the data %q", z.Path, z.Data)
			}
		}
	})
}

// Its caller reads again on the next connection.
func TestLostReadIsNoFailure(t *testing.T) {
	r := read{kind: readData, path: model.ControllerPath}
	if err := r.failure(&readResult{lost: true, code: model.CodeConnectionLoss}); err != nil {
		t.Error(err)
	}
}

func TestReadsShareARequestIfTheServerCan(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/topics/a=a", "/brokers/topics/b=b")
	c := hurried(l)
	l.asked()
	_, err := c.ReadTree(t.Context(), []string{model.TopicsPath}, nil)
	must(t, err)
	if asked := l.asked(); slices.Contains(asked, "getData "+model.TopicPath("b")) {
		t.Errorf("the server was asked: %q", asked)
	}
}

// A multiRead sets no watch, so a mirror without recursive watches would miss every change.
func TestReadsAreSingleIfEachMustSetAWatch(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/topics/a=a")
	c := hurried(l)
	b := newBulkReader(c, c.session())
	b.noMultiRead = true
	answers := newStream[[]readResult]()
	b.fetch(&link{multiRead: true}, []read{{kind: readData, path: model.TopicPath("a")}}, 1, answers.put)
	answers.next(t, "the answer")
	if asked := l.asked(); !slices.Contains(asked, "getData "+model.TopicPath("a")) {
		t.Errorf("the server was asked: %q", asked)
	}
}
