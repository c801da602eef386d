package broker

import (
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
)

// checkEqual fails the test unless got and want are deeply equal. what names the value.
func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// mustEqual is like checkEqual, but stops the test.
func mustEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: got %+v, want %+v", what, got, want)
	}
}

// must stops the test if err is not nil.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// countGoroutines counts the goroutines of this package and of the ZooKeeper client, apart from
// those that run tests.
func countGoroutines() int {
	count := 0
	for stack := range strings.SplitSeq(allStacks(), "\n\n") {
		underTest := strings.Contains(stack, "lab/broker.(") || strings.Contains(stack, "go-zookeeper")
		if underTest && !strings.Contains(stack, "testing.tRunner") {
			count++
		}
	}
	return count
}

// checkNoLeakedGoroutines waits for countGoroutines to fall to its earlier result.
func checkNoLeakedGoroutines(t *testing.T, before int) {
	deadline := time.Now().Add(wait.Timeout)
	for countGoroutines() > before {
		if time.Now().After(deadline) {
			t.Fatalf("goroutines have leaked:\n%s", allStacks())
		}
		runtime.Gosched()
	}
}

func allStacks() string {
	buf := make([]byte, 1<<20)
	return string(buf[:runtime.Stack(buf, true)])
}
