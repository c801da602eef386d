//go:build real

package zookeeper_test

import (
	"bytes"
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// Neither the read-only commands nor any key in kstate observe may write to ZooKeeper. The server's own
// transaction log must show only that kstate's sessions were opened and closed.
func TestRealReadOnlyCommandsWriteNothing(t *testing.T) {
	c := startRecordedCluster(t, realkafka.Require(t, "3.9.2"), stepDeletionBlocked)
	startZxid := c.set("/controller_epoch", "1") // any write tells the current zxid

	dashboard := clitest.OpenPane(t, 160, 50, "observe", "--zookeeper", c.connect)
	dashboard.Await(clitest.Timeout, "the dashboard", clitest.ContainsAll("OBSERVE", "connected", "orders"))
	pressPrintableKeys(dashboard)
	createTopicInLabCopy(dashboard)
	dashboard.Keys("Space", "Tab", "Up", "Down", "Left", "Right", "Home", "End", "PPage", "NPage", "BSpace", "Delete")
	dashboard.Await(clitest.Timeout, "the dashboard, still running", clitest.ContainsAll("OBSERVE", "connected"))

	for _, command := range []string{"state --json", "state", "topics list", "topics describe", "export --out -"} {
		c.kstate(command).Check(t, clitest.ExitOK, "", "")
	}
	observeHeadless(t, c.connect, 2*time.Second)

	dashboard.LeaveDialogs()
	dashboard.Keys("q")
	dashboard.Await(clitest.Timeout, "the exit", func(screen string) bool {
		return !strings.Contains(screen, "OBSERVE")
	})

	testSession := uint64(c.conn.SessionID())
	sessions := 0
	for _, txn := range c.server.Transactions() {
		if txn.Zxid <= startZxid || txn.Session == testSession {
			continue
		}
		if txn.Type == "createSession" {
			sessions++
		} else if txn.Type != "closeSession" {
			t.Errorf("kstate wrote to ZooKeeper: %s", txn)
		}
	}

	// The count shows that the test really saw kstate's transactions.
	const wantSessions = 7 // the dashboard, five commands, and observe --headless
	if sessions != wantSessions {
		t.Errorf("the transaction log has %d new sessions, want %d", sessions, wantSessions)
	}
}

// pressPrintableKeys presses each printable ASCII key in the topic list, and then Enter to confirm
// whatever it may have started.
func pressPrintableKeys(dashboard *clitest.Pane) {
	const skipped = "qL12345678" // these quit, open the lab, or switch views
	for char := '!'; char <= '~'; char++ {
		if strings.ContainsRune(skipped, char) {
			continue
		}
		key := string(char)
		if char == ';' {
			key = `\;` // tmux uses a plain ; to separate commands
		}
		dashboard.Keys("1", "2", "2", key, "Enter", clitest.EscapeKey)
		dashboard.LeaveDialogs()
	}
}

// createTopicInLabCopy opens a simulated copy of the cluster, changes that copy, and returns to the cluster.
func createTopicInLabCopy(dashboard *clitest.Pane) {
	dashboard.Keys("1", "L")
	dashboard.Await(clitest.Timeout, "the copy", clitest.ContainsAll(" LAB ", "COPY of"))
	dashboard.StopTyping()
	dashboard.AnswerDialog("C", "Create a topic", "rehearsed", "Enter", "y")
	dashboard.Await(clitest.Timeout, "the topic in the copy", clitest.ContainsAll("topic rehearsed created"))
	dashboard.Keys("L")
	dashboard.Await(clitest.Timeout, "the cluster again", clitest.ContainsAll("OBSERVE"))
}

// observeHeadless runs kstate observe --headless for the given time.
func observeHeadless(t *testing.T, zooKeeper string, duration time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), duration)
	defer cancel()

	var stderr bytes.Buffer
	args := []string{"observe", "--headless", "--zookeeper", zooKeeper}
	if code := clitest.Execute(ctx, args, strings.NewReader(""), io.Discard, &stderr); code != clitest.ExitOK {
		t.Errorf("kstate observe --headless: exit code %d, want 0\n%s", code, &stderr)
	}
}
