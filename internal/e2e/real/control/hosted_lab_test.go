//go:build real

package control_test

import (
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// writtenPath finds the paths in a line of ZooKeeper's tool. In a transaction, each follows its length in binary.
var writtenPath = regexp.MustCompile(`(?:create2?|delete|setData|setACL)(?: '?|:\x00{3}.)(/[\w./-]*)`)

func TestRealHostedLabsBesideKafka(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	server := realkafka.StartZooKeeper(t, jars)
	x := &pausing{t: t, c: realkafka.StartCluster(t, jars, realkafka.Options{ZooKeeper: server.Addr, Chroot: "/", Login: true})}
	producer := x.writeTo("orders", 1, 2, 3)
	ofKafka := map[uint64]bool{}
	for _, txn := range server.Transactions() {
		ofKafka[txn.Session] = true
	}

	first, a := clitest.OpenHostedLab(t, server.Addr)
	second, b := clitest.OpenHostedLab(t, server.Addr)
	for _, p := range []*clitest.Pane{first, second} {
		p.Follow([][]string{{"D", "Type to filter"}, {"orders"}, {"Enter", "y delete"}, {"y", "2 topics"},
			{"K", "Kill a broker"}, {"1"}, {"y", "1 broker down"}, {"X", "y reset"}, {"y", "3 topics", "No problems found"}})
	}
	first.Keys("q")
	first.Ended()
	x.Pane = second
	x.terminate()

	writes := 0
	chrootOf := map[uint64]string{}
	for _, txn := range server.Transactions() {
		if ofKafka[txn.Session] || strings.HasSuffix(txn.Type, "Session") || txn.Type == "error" || strings.Contains(txn.Line, "error:") {
			continue
		}
		paths := writtenPath.FindAllStringSubmatch(txn.Line, -1)
		if paths == nil {
			t.Errorf("no path was found in %q", txn.Line)
		}
		for _, m := range paths {
			writes++
			chroot := "/" + strings.Split(strings.TrimSpace(m[1]), "/")[1]
			if (chroot != a && chroot != b) || (chrootOf[txn.Session] != "" && chrootOf[txn.Session] != chroot) {
				t.Errorf("a lab has written outside its chroot: %s", txn)
			}
			chrootOf[txn.Session] = chroot
		}
	}
	t.Logf("%d writes in %d sessions", writes, len(chrootOf))
	if left := clitest.LabsAt(t, server.Addr); len(left) > 0 || writes == 0 {
		t.Errorf("%v are left, after %d writes", left, writes)
	}
	producer.Succeeds()
	producer.CheckLosses(&model.Remedy{})
}
