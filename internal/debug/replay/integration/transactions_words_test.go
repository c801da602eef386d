package integration_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/datadir"
)

// realDataDir is the ZooKeeper data directory of a real cluster with the chroot /kafka.
const realDataDir = "../../../cluster/source/testdata/past"

// describeTransactions lists the transactions in realDataDir as "zxid author: effect". The author is a
// broker's ID if that is known, and a session otherwise. Warnings start with "!".
func describeTransactions(t *testing.T, opt source.ReplayOptions) []string {
	t.Helper()
	dir, err := datadir.Open(userfile.Path(realDataDir))
	if err != nil {
		t.Fatal(err)
	}

	var lines []string
	err = replay.ListTransactions(dir, opt, func(txn *replay.Transaction, warning *replay.DataWarning) error {
		switch {
		case warning != nil:
			lines = append(lines, "! "+warning.What)
		case txn.Broker != nil:
			lines = append(lines, fmt.Sprintf("%s %d: %s", txn.Zxid, *txn.Broker, txn.What))
		default:
			lines = append(lines, fmt.Sprintf("%s %s: %s", txn.Zxid, txn.Session, txn.What))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestTransactionsAreDescribedInKafkaTerms(t *testing.T) {
	wantAmongOthers := []string{
		"0x4 1: session begins, timeout 4000 ms",
		"0x1c 1: broker 1 registers",
		"0x1e 1: broker 1 becomes the controller; controller epoch 0 -> 1",
		"0x20 1: refused, nothing changed: NONODE in part 2 of 2",
		"0x34 1: settings of topic orders: retention.ms=3600000",
		"0x35 1: topic orders is created with 3 partitions",
		"0x3a 1: orders-0: leader 1, ISR 1,2",
		"0x4e 1: session has expired; broker 1 is no longer the controller; broker 1 is gone",
		"0x51 2: orders-0: leader 1 -> none, ISR 2",
		"0x52 2: orders-1: ISR 2,1 -> 2, leader 2",
		"0x57 2: orders-0: leader none -> 2, ISR 2",
		"0x77 2: deletion of topic old-events is requested",
		"0x79 2: old-events-0: leader none, ISR 2, leader epoch 4 -> 5",
		"0x7d 2: topic old-events is deleted",
		"0x85 1: session is closed; broker 1 is gone",
	}

	got := describeTransactions(t, source.ReplayOptions{Chroot: "/kafka"})

	for _, want := range wantAmongOthers {
		if !slices.Contains(got, want) {
			t.Errorf("the listing lacks %q", want)
		}
	}

	// The chroot hides unrelated transactions, such as 0x21, whose session did nothing in the cluster.
	for _, line := range got {
		if strings.HasPrefix(line, "0x21 ") {
			t.Errorf("got %q, want it left out", line)
		}
	}
	if len(got) != 130 {
		t.Errorf("got %d lines with the chroot, want 130", len(got))
	}
	if all := describeTransactions(t, source.ReplayOptions{}); len(all) != 136 {
		t.Errorf("got %d lines without the chroot, want 136", len(all))
	}
}

// Even the first lines of a range show old values, which come from a snapshot or from earlier transactions.
func TestRangeOfTransactionsShowsOldValues(t *testing.T) {
	broker1Expires := time.UnixMilli(1797524713077).UTC()

	got := describeTransactions(t, source.ReplayOptions{From: broker1Expires.Format(time.RFC3339Nano), To: "0x50"})

	want := []string{
		"0x4e 1: session has expired; broker 1 is no longer the controller; broker 1 is gone",
		"0x4f 2: broker 2 becomes the controller; controller epoch 1 -> 2",
		"0x50 2: old-events-0: leader 1 -> none, ISR 2",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
