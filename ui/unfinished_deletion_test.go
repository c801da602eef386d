package ui

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
)

// newHalfDeletedPlay has deleted orders on brokers 1 and 2, and removed the request while broker 3 was down.
func newHalfDeletedPlay(t *testing.T) *deletionChecker {
	p := newDeletionChecker(t, 0)
	p.apply(killBroker(3), deleteOrders, removeZnode(model.DeleteTopicPath("orders")))
	return p
}

func TestWithdrawnDeletionNoticeAdvisesNoMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		notices := newHalfDeletedPlay(t).observer.frame.Notices
		i := slices.IndexFunc(notices, func(n model.Notice) bool { return strings.Contains(n.Text, "is withdrawn") })
		if i < 0 || !strings.Contains(notices[i].Text, "Before you start or stop a broker or move the controller, run: kstate why topic orders") {
			t.Errorf("no notice warns of the controller move: %v", notices)
		}
	})
}

func TestHomeSavesTheLastCopyAfterAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newHalfDeletedPlay(t)
		p.apply(removeZnode(model.ControllerPath))
		for _, d := range []*manualScreen{p.lab, p.observer} {
			var starts []model.Fix
			for c := range d.frame.Attention.All {
				starts = append(starts, slices.DeleteFunc(slices.Clone(c.Fix), func(x model.Fix) bool { return !strings.Contains(x.Do, "start broker 3") })...)
			}
			if len(starts) == 0 || slices.ContainsFunc(starts, func(x model.Fix) bool { return x.Order[0].Kind != model.ActionSaveLogs }) {
				t.Errorf("%s: %+v", d.frame.Mode, starts)
			}
		}
	})
}

func TestElectionPreviewDoubtsAHalfDeletedTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newHalfDeletedPlay(t)
		p.startObserver(p.cluster.Store) // this one has not seen the request
		p.advance(observerSettleTime)
		p.observer.pressKeys("V", "3")
		p.advance(time.Second)
		text := strings.Join(strings.Fields(p.observer.text()), " ")
		if strings.Contains(text, "No data loss") || !strings.Contains(text, "Not advised for 2 partitions") {
			t.Error(p.observer.text())
		}
	})
}
