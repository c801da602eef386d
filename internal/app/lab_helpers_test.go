package app_test

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/testmain"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// Most tests of this package drive a labtest.Lab, which is a simulated cluster with kstate's
// controller. Unless a test says otherwise, it has these topics:
//
//	orders   partitions on brokers 1,2,3  2,3,1  3,1,2
//	clicks   partitions on brokers 1,2  2,1
//	unclean  one partition on brokers 2,3; allows unclean elections
const (
	defaultPartitions = 6
	defaultReplicas   = 15
)

var (
	orders0  = model.TP("orders", 0)
	orders1  = model.TP("orders", 1)
	clicks0  = model.TP("clicks", 0)
	unclean0 = model.TP("unclean", 0)
)

func TestMain(m *testing.M) { os.Exit(testmain.Run(m, 8)) }

// must stops the test if err is not nil.
func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkEqual fails the test unless got and want are deeply equal. what names the value.
func checkEqual[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// mustEqual is like checkEqual, but stops the test.
func mustEqual[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: got %+v, want %+v", what, got, want)
	}
}

func checkContains(t testing.TB, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}

// checkRejected sends a command and checks that it results in an error notice that contains want.
func checkRejected(l *labtest.Lab, cmd command.Command, want string) {
	l.T.Helper()
	notice := l.Try(cmd)
	if notice.Level != model.Error || !strings.Contains(notice.Text, want) {
		l.T.Errorf("%#v: got %s %q, want an error that contains %q", cmd, notice.Level, notice.Text, want)
	}
}

func znodeExists(l *labtest.Lab, path string) bool {
	_, code := l.Cluster().Store().Exists(path)
	return code == server.OK
}

// historyPosition returns the position of the newest record in the controller's history.
func historyPosition(l *labtest.Lab) uint64 {
	f := l.Frame()
	return labtest.LastPosition(&f)
}

// stepsContaining returns the text of each step of type S in the history that contains part.
func stepsContaining[S model.Step](f *frame.Frame, part string) []string {
	var texts []string
	for _, step := range labtest.Steps[S](f, 0) {
		if text := step.String(); strings.Contains(text, part) {
			texts = append(texts, text)
		}
	}
	return texts
}

// awaitEventEnd waits until a matching controller event has ended after the given history position.
func awaitEventEnd(l *labtest.Lab, what string, from uint64, matches func(model.Event) bool) frame.Frame {
	l.T.Helper()
	isEnd := func(end *model.End) bool { return matches(end.Event.Event) }
	return l.Await(what, func(f *frame.Frame) bool {
		return slices.ContainsFunc(labtest.Steps[*model.End](f, from), isEnd)
	})
}

// stepsOfLastEvent returns the steps of the last matching controller event that began after the
// given history position.
func stepsOfLastEvent(f *frame.Frame, from uint64, matches func(model.Event) bool) []model.Step {
	var steps []model.Step
	inEvent := false
	for _, step := range labtest.Steps[model.Step](f, from) {
		switch step := step.(type) {
		case *model.Begin:
			inEvent = matches(step.Event.Event)
			if inEvent {
				steps = nil
			}
		case *model.End:
			inEvent = false
		default:
			if inEvent {
				steps = append(steps, step)
			}
		}
	}
	return steps
}
