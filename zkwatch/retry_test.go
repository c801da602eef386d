package zkwatch

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A server can fail a read with a code such as THROTTLEDOP. Such a read must be retried, and if it
// keeps failing, the caller must get an error rather than a result that silently lacks the znode.

// A readFault makes a testServer fail some reads of one path.
type readFault struct {
	path  string
	code  model.Code
	skip  int // the number of reads that succeed first
	times int // the number of reads that fail after those, or forever
}

const forever = -1

// injectFault adds a fault to the server's current request hook.
func (s *testServer) injectFault(fault readFault) {
	s.mu.Lock()
	defer s.mu.Unlock()

	previousHook := s.hook
	s.hook = func(req server.Request) server.Verdict {
		var verdict server.Verdict
		if previousHook != nil {
			verdict = previousHook(req)
		}
		readsPath := req.Op != server.OpAddWatch && slices.Contains(req.Paths, fault.path)
		if verdict.Code == server.OK && readsPath {
			verdict.Code = fault.nextCode()
		}
		return verdict
	}
}

// nextCode counts a read and returns the code for it.
func (f *readFault) nextCode() model.Code {
	switch {
	case f.skip > 0:
		f.skip--
		return model.CodeOK
	case f.times == forever:
		return f.code
	case f.times > 0:
		f.times--
		return f.code
	}
	return model.CodeOK
}

// topicReaders has a function for each way to read /brokers/topics, which must hold just topic a.
// Each returns the error of its read, or errIncomplete.
var topicReaders = map[string]func(*Conn) error{
	"ReadTree":  readTopicsWithReadTree,
	"Mirror":    readTopicsWithMirror,
	"Grants":    readGrantsOfTopics,
	"Do single": func(conn *Conn) error { return errorOfFirst(conn, childrenOp(znode.TopicsPath)) },
	"Do batched": func(conn *Conn) error {
		return errorOfFirst(conn, getOp(znode.TopicsPath), getOp(znode.TopicPath("a")))
	},
}

var errIncomplete = errors.New("the result is incomplete, and there is no error")

func readTopicsWithReadTree(conn *Conn) error {
	znodes, err := conn.ReadTree(context.Background(), []string{znode.TopicsPath}, nil)
	if err != nil {
		return err
	}
	if len(znodes) != 2 || znodes[0].Err != nil {
		return errIncomplete
	}
	return nil
}

func readTopicsWithMirror(conn *Conn) error {
	mirror, err := conn.Mirror(MirrorOptions{Paths: []string{znode.TopicsPath}})
	if err != nil {
		return err
	}
	defer mirror.Close()

	result := errIncomplete
	for changes := range mirror.Changes() {
		for _, change := range changes {
			if change.Path == znode.TopicPath("a") {
				result = nil
			}
			if change.SyncStatus == Synced {
				return result
			}
		}
	}
	return mirror.Err()
}

func readGrantsOfTopics(conn *Conn) error {
	grants, err := conn.Grants(context.Background(), znode.TopicsPath)
	if err == nil && len(grants) == 0 {
		return errIncomplete
	}
	return err
}

// errorOfFirst executes ops in one call, and returns the code of the first as an error.
func errorOfFirst(conn *Conn, ops ...model.Op) error {
	code := conn.Do(newCall(ops...)).Ops[0].Code
	if code != model.CodeOK {
		return &PathError{Code: code}
	}
	return nil
}

func TestFailedReadsAreRetried(t *testing.T) {
	for name, readTopics := range topicReaders {
		// In a tree, the first read of a parent gets its data and the second lists its children.
		// A reader that reads the parent only once meets no fault if that read is skipped.
		for skip := range 2 {
			t.Run(fmt.Sprintf("%s/skip %d", name, skip), func(t *testing.T) {
				t.Parallel()
				forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
					srv.seed("/brokers/topics/a=1")
					fault := readFault{path: znode.TopicsPath, code: model.CodeThrottledOp, skip: skip, times: 3}
					srv.injectFault(fault)

					err := readTopics(srv.connect(Options{SessionTimeout: waitLimit}))

					if err != nil {
						t.Errorf("got %v, want no error", err)
					}
				})
			})
		}
	}
}

func TestReadThatKeepsFailingIsAnError(t *testing.T) {
	for name, readTopics := range topicReaders {
		for _, code := range []model.Code{model.CodeThrottledOp, model.CodeSystemError} {
			t.Run(name+"/"+code.String(), func(t *testing.T) {
				forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
					srv.seed("/brokers/topics/a=1")
					srv.injectFault(readFault{path: znode.TopicsPath, code: code, times: forever})

					err := readTopics(srv.connectWithFastRetries())

					if got, ok := errors.AsType[*PathError](err); !ok || got.Code != code {
						t.Errorf("got error %v, want a PathError with %s", err, code)
					}
				})
			})
		}
	}
}

// If a parent's data is readable but its listing is denied, it must not appear to have no children.
func TestDeniedListingIsReportedOnParent(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seed("/brokers/topics/a=1")
		srv.injectFault(readFault{path: znode.TopicsPath, code: model.CodeNoAuth, skip: 1, times: forever})

		znodes, err := srv.connectWithFastRetries().ReadTree(t.Context(), []string{znode.TopicsPath}, nil)

		must(t, err)
		if len(znodes) != 1 || znodes[0].Model().Err != "NOAUTH" {
			t.Errorf("got %+v, want only the parent, with NOAUTH", znodes)
		}
	})
}

func TestMirrorReportsLostWhileReadFails(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seed("/controller=old")
		copied := startMirror(t, srv.connectWithFastRetries(), MirrorOptions{Paths: []string{znode.ControllerPath}})
		copied.waitForSync()
		before := srv.tree(noChroot, znode.ControllerPath)

		// The mirror learns of a change that it can't read.
		srv.injectFault(readFault{path: znode.ControllerPath, code: model.CodeThrottledOp, times: forever})
		srv.set(znode.ControllerPath, "new")
		copied.waitFor("Lost", func() bool { return slices.Contains(copied.log, "lost") })
		if !maps.Equal(copied.znodes, before) {
			t.Errorf("while the read fails: got %v, want %v", copied.znodes, before)
		}

		// Once reads work again, it catches up.
		srv.onRequest(nil)
		copied.waitForSync()
		if want := srv.tree(noChroot, znode.ControllerPath); !maps.Equal(copied.znodes, want) {
			t.Errorf("after the read succeeds: got %v, want %v", copied.znodes, want)
		}
	})
}

// When only some reads of a batch are retried, their results must not get mixed up.
func TestRetriedReadsKeepTheirOwnData(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seed("/brokers/topics/a=a", "/brokers/topics/b=b", "/brokers/topics/c=c", "/brokers/topics/d=d")
		srv.injectFault(readFault{path: znode.TopicPath("b"), code: model.CodeThrottledOp, times: 2})
		srv.injectFault(readFault{path: znode.TopicPath("d"), code: model.CodeThrottledOp, times: 3})

		znodes, err := srv.connectWithFastRetries().ReadTree(t.Context(), []string{znode.TopicsPath}, nil)

		must(t, err)
		if len(znodes) != 5 {
			t.Fatalf("got %+v, want the parent and four topics", znodes)
		}
		for _, topic := range znodes[1:] {
			if want := znode.ChildName(topic.Path); string(topic.Data) != want {
				t.Errorf("%s: got data %q, want %q", topic.Path, topic.Data, want)
			}
		}
	})
}

// A read whose response was lost is repeated on the next connection instead.
func TestLostReadIsNotAFailure(t *testing.T) {
	request := read{kind: readData, path: znode.ControllerPath}

	err := request.failure(&readResult{lost: true, code: model.CodeConnectionLoss})

	if err != nil {
		t.Errorf("got failure %v, want none", err)
	}
}
