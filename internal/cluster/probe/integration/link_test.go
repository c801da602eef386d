package integration_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func checkAllUnknown(t *testing.T, s *state.Cluster) {
	t.Helper()
	why := s.BrokerAnswers().Unasked()
	if !strings.HasPrefix(why, "brokers 1 and 2 could not be queried") || s.MayLead(1).Verdict != state.Undecided || s.MayLead(2).Verdict != state.Undecided {
		t.Errorf("%q, by %+v and %+v", why, s.Answer(1), s.Answer(2))
	}
}

func TestSilenceOfAllBrokersMayBeTheLink(t *testing.T) {
	d := startAskedLab(t)
	d.prober.ContactTimeout = time.Second
	checkAllUnknown(t, d.ask(func(b *model.Broker) {
		b.Endpoints[0].Port = startProxy(t, b.Endpoints[0], func(kmsg.Key) fate { return swallowed })
	}))
}

// Broker 1 has answered all questions when the link fails. Broker 2 meets the failure first.
func TestALinkThatFailsDuringARoundBlamesNoBroker(t *testing.T) {
	var cut atomic.Bool
	checkAllUnknown(t, startAskedLab(t).ask(func(b *model.Broker) {
		id := b.ID
		b.Endpoints[0].Port = startProxy(t, b.Endpoints[0], func(key kmsg.Key) fate {
			if key == kmsg.ListOffsets {
				cut.Store(true)
			}
			if id == 2 || (cut.Load() && key == kmsg.ApiVersions) {
				return disconnected
			}
			return passed
		})
	}))
}
