//go:build real

package control_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// pausing is a real cluster whose controller kstate becomes, in a terminal of the usual size.
type pausing struct {
	*clitest.Pane
	t        *testing.T
	c        *realkafka.Cluster
	admin    *kadm.Client
	auditLog string // of the last takeover
}

func (x *pausing) writeTo(topic string, replicas ...int32) *realtest.Writer {
	return (&realtest.Prover{T: x.t, Cluster: x.c}).Topic(topic, nil, replicas...)
}

func (x *pausing) takeOver(args ...string) {
	x.startControl(args...)
	x.Await(time.Minute, "the takeover", clitest.Holding("kstate epoch", "RUNNING"))
}

func (x *pausing) startControl(args ...string) {
	protocol := "PLAINTEXT"
	if strings.Contains(string(clitest.Contents(x.t, x.c.PropertiesPath(1))), "SASL_PLAINTEXT") {
		protocol = "SASL_PLAINTEXT"
	}
	x.auditLog = filepath.Join(x.t.TempDir(), "audit.log")
	x.Pane = clitest.OpenPane(x.t, 80, 24, append([]string{"control", "--take-over", "--properties", x.c.PropertiesPath(1),
		"--listener", protocol + "://127.0.0.1:0", "--audit-log", x.auditLog}, args...)...)
}

func (x *pausing) quit() {
	x.Follow([][]string{{"q", "y quit"}})
	x.Keys("y")
	x.Ended()
}

// terminate sends kstate SIGTERM.
func (x *pausing) terminate() {
	pid, err := strconv.Atoi(strings.TrimSpace(x.Tmux("display-message", "-p", "#{pane_pid}")))
	if err != nil {
		x.t.Fatal(err)
	}
	process, err := os.FindProcess(pid)
	if err == nil {
		err = process.Signal(syscall.SIGTERM)
	}
	if err != nil {
		x.t.Fatal(err)
	}
	x.Ended()
}

func (x *pausing) state(topic string) partitionZnode {
	return stateInZooKeeper(x.t, x.c, model.TP(topic, 0))
}

func (x *pausing) awaitISR(topic string, ids ...int32) {
	x.t.Helper()
	wait.For(x.t, fmt.Sprint("the ISR ", ids, " of ", topic), func() bool { return slices.Equal(slices.Sorted(slices.Values(x.state(topic).ISR)), ids) })
}

// hold keeps a pause from timing out until the screen shows some words.
func (x *pausing) hold(words ...string) {
	x.t.Helper()
	x.Await(2*time.Minute, words[0], func(text string) bool {
		x.Keys("C-l")
		time.Sleep(300 * time.Millisecond)
		return clitest.Holding(words...)(text)
	})
}

func (x *pausing) confirm(question string) {
	if strings.Contains(question, "To confirm, type") {
		x.Keys("abandon", "Enter")
	} else {
		x.Keys("y")
	}
}
