package wire

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// waitLimit is how long a test waits for something that is bound to happen.
const waitLimit = time.Minute

// waitFor returns the next value from ch. The description is for the failure message.
func waitFor[T any](t *testing.T, ch <-chan T, description string) T {
	t.Helper()
	select {
	case value := <-ch:
		return value
	case <-time.After(waitLimit):
		t.Fatalf("waited %v for %s\n%s", waitLimit, description, allStacks())
		panic("unreachable")
	}
}

// waitUntil polls until another goroutine makes condition true.
func waitUntil(t *testing.T, description string, condition func() bool) {
	t.Helper()
	if !wait.Within(waitLimit, condition) {
		t.Fatalf("waited %v until %s\n%s", waitLimit, description, allStacks())
	}
}

func allStacks() string {
	buffer := make([]byte, 1<<20)
	n := runtime.Stack(buffer, true)
	return string(buffer[:n])
}

// checkNoGoroutineLeak checks that the goroutines of Channels and Server exit after Close. It
// polls, because a goroutine needs a moment to exit after it has signaled that it is done.
func checkNoGoroutineLeak(t *testing.T) {
	t.Helper()
	functions := []string{"wire.(*link)", "wire.newBrokerConn", "wire.(*Server)", "wire.(*serverConn)"}
	waitUntil(t, "all goroutines have exited after Close", func() bool {
		stacks := allStacks()
		isRunning := func(function string) bool { return strings.Contains(stacks, function) }
		return !slices.ContainsFunc(functions, isRunning)
	})
}

// checkEqual checks that got and want are deeply equal.
func checkEqual[T any](t *testing.T, description string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", description, got, want)
	}
}

// checkErrorContains checks that err is an error whose message contains want.
func checkErrorContains(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one containing %q", err, want)
	}
}

// checkCode checks an error code in a kmsg response.
func checkCode(t *testing.T, description string, got int16, want model.KafkaError) {
	t.Helper()
	if got != int16(want) {
		t.Errorf("%s: got %s (%d), want %s", description, codeName(got), got, codeName(int16(want)))
	}
}

// codeName returns Kafka's name for an error code.
func codeName(code int16) string {
	if err := kerr.TypedErrorForCode(code); err != nil {
		return err.Message
	}
	return "NONE"
}

// forEachVersion runs test as a subtest for each version from 0 through newest.
func forEachVersion(t *testing.T, newest int16, test func(t *testing.T, version int16)) {
	t.Helper()
	for version := range newest + 1 {
		t.Run(fmt.Sprint("v", version), func(t *testing.T) { test(t, version) })
	}
}

// mustBeSingle returns the only element of list.
func mustBeSingle[T any](t *testing.T, list []T) T {
	t.Helper()
	if len(list) != 1 {
		t.Fatalf("got %+v, want exactly one element", list)
	}
	return list[0]
}
