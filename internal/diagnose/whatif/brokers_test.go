package whatif

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/finding"
)

// These tests check that simulated brokers lose records and reject requests as real ones would.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

// Broker 3 is the last member of the ISR, and the only one that has all records.
func TestOrderOfRecoveryDecidesWhichRecordsAreLost(t *testing.T) {
	snap := smallCluster(leaderless, withISR(3))

	t.Run("broker 3 returns with its disk", func(t *testing.T) {
		diff := simulate(t, snap, brokerUp(3))

		if len(diff.Losses) != 0 {
			t.Errorf("got the losses %+v, want none", diff.Losses)
		}
		if len(diff.Online) != 1 {
			t.Errorf("got %v online, want t-0", diff.Online)
		}
	})

	t.Run("broker 3 returns empty", func(t *testing.T) {
		loss := onlyLoss(t, simulate(t, snap, loseDisk(3), brokerUp(3)).Losses)

		if want := []int32{1, 2, 3}; !loss.All || !slices.Equal(loss.On, want) {
			t.Errorf("got %#v, want all records lost on brokers %v", loss, want)
		}
	})

	t.Run("broker 3 returns empty after an unclean election", func(t *testing.T) {
		elect := finding.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partition: "t-0"}

		loss := onlyLoss(t, simulate(t, snap, loseDisk(3), elect, brokerUp(3)).Losses)

		if loss.All || !slices.Equal(loss.On, []int32{3}) {
			t.Errorf("got %#v, want some records lost, on broker 3 only", loss)
		}
	})
}

// onlyLoss returns the single element of losses, or ends the test.
func onlyLoss(t *testing.T, losses []Loss) Loss {
	t.Helper()
	if len(losses) != 1 {
		t.Fatalf("got the losses %#v, want one", losses)
	}
	return losses[0]
}

// A topic without partition znodes looks as if it had been removed by hand and created again. Its brokers
// then still have logs with the earlier topic ID.
func TestBrokersRejectAnotherTopicID(t *testing.T) {
	diff := simulate(t, clusterWithoutState(), controllerFailover)

	if len(diff.Online) != 0 {
		t.Errorf("got %v online, want nothing", diff.Online)
	}
	if len(diff.Rejecting) != 2 {
		t.Fatalf("got the rejecting replicas %+v, want those on both live brokers", diff.Rejecting)
	}
	if got := diff.Rejecting[0].Answer; got != model.ErrInconsistentTopicID {
		t.Errorf("got %s, want %s", got, model.ErrInconsistentTopicID)
	}
}
