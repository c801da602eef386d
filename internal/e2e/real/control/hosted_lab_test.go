//go:build real

package control_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// A hosted lab is a simulated cluster that keeps its znodes in a chroot of its own on a real
// ZooKeeper. Here, two labs share a server with a real Kafka cluster that has no chroot. They must
// write only within their chroots, remove those when they exit, and not disturb Kafka.
func TestRealHostedLabsBesideKafka(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	server := realkafka.StartZooKeeper(t, jars)
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{ZooKeeper: server.Addr, Chroot: "/", Login: true})
	orders := newOperator(t, cluster).createTopicWithProducer("orders", []int32{1, 2, 3})
	kafkaSessions := map[uint64]bool{}
	for _, txn := range server.Transactions() {
		kafkaSessions[txn.Session] = true
	}

	firstPane, firstChroot := clitest.OpenHostedLab(t, server.Addr)
	secondPane, secondChroot := clitest.OpenHostedLab(t, server.Addr)
	first, second := dashboard{firstPane}, dashboard{secondPane}
	damageAndResetLab(first)
	damageAndResetLab(second)

	// One lab quits, and the other gets SIGTERM.
	first.press("q")
	first.AwaitExit()
	second.terminate()

	checkLabsWroteOnlyInChroots(t, server, kafkaSessions, []string{firstChroot, secondChroot})
	if left := clitest.LabChroots(t, server.Addr); len(left) > 0 {
		t.Errorf("got chroots %v after the labs exited, want none", left)
	}
	orders.waitForNewAcks()
	orders.checkNothingLost()
}

// damageAndResetLab deletes the lab's topic "orders" and kills its broker 1, both of which also
// exist in the real cluster. Then it resets the lab.
func damageAndResetLab(d dashboard) {
	d.press("D").waitFor("Type to filter")
	d.press("orders")
	d.press("Enter").waitFor("y delete")
	d.press("y").waitFor("2 topics")

	d.press("K").waitFor("Kill a broker")
	d.press("1")
	d.press("y").waitFor("1 broker down")

	d.press("X").waitFor("y reset")
	d.press("y").waitFor("3 topics", "No problems found")
}

// writtenPathPattern captures the paths in a line of ZooKeeper's transaction log tool. In a multi
// transaction, each path follows its length in binary.
var writtenPathPattern = regexp.MustCompile(`(?:create2?|delete|setData|setACL)(?: '?|:\x00{3}.)(/[\w./-]*)`)

// checkLabsWroteOnlyInChroots reads the server's transaction log. Each session other than Kafka's
// may have written to only one of the labs' chroots.
func checkLabsWroteOnlyInChroots(t *testing.T, server *realkafka.ZooKeeper, kafkaSessions map[uint64]bool, labChroots []string) {
	writes := 0
	chrootOfSession := map[uint64]string{}
	for _, txn := range server.Transactions() {
		opensOrClosesSession := strings.HasSuffix(txn.Type, "Session")
		failed := txn.Type == "error" || strings.Contains(txn.Line, "error:")
		if kafkaSessions[txn.Session] || opensOrClosesSession || failed {
			continue
		}

		matches := writtenPathPattern.FindAllStringSubmatch(txn.Line, -1)
		if matches == nil {
			t.Errorf("no path was found in %q", txn.Line)
		}
		for _, match := range matches {
			writes++
			chroot := "/" + strings.Split(strings.TrimSpace(match[1]), "/")[1]
			if !slices.Contains(labChroots, chroot) {
				t.Errorf("a lab wrote to %s, want one of %v: %s", chroot, labChroots, txn)
			}
			if previous, ok := chrootOfSession[txn.Session]; ok && previous != chroot {
				t.Errorf("one session wrote to both %s and %s: %s", previous, chroot, txn)
			}
			chrootOfSession[txn.Session] = chroot
		}
	}

	t.Logf("%d writes in %d sessions", writes, len(chrootOfSession))
	if writes == 0 {
		t.Error("found no writes by the labs, want some")
	}
}
