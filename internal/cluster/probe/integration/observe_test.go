package integration_test

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

func TestABrokerThatStopsWhileItIsAskedLeavesNoLogsWithoutDirectories(t *testing.T) {
	d := startAskedLab(t)
	var described atomic.Bool
	untilItsLogs := func(k kmsg.Key) fate {
		if described.Load() {
			return disconnected
		}
		described.Store(k == kmsg.DescribeLogDirs)
		return passed
	}
	s := d.ask(func(b *model.Broker) {
		if b.ID == 2 {
			b.Endpoints[0].Port = startProxy(t, b.Endpoints[0], untilItsLogs)
		}
	})
	if b := s.Answer(2); !described.Load() || len(b.Logs) > 0 && len(b.Dirs) == 0 {
		t.Errorf("the answer is %+v", b)
	}
}
