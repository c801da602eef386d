package audit

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

func TestVerdictNamesProblemsThatWaitingCannotEnd(t *testing.T) {
	lagging := withState("u-0", leader(2), isr(2, 1))
	tests := []struct {
		name   string
		change func(*cluster)
		ignore IgnoreList
		want   string
	}{
		{name: "lagging replica", change: lagging, want: "[]"},
		{name: "leftover throttle", change: allOf(lagging, withTAndUThrottled), want: "[leftover-throttle]"},
		{
			name:   "ignored throttle",
			change: allOf(lagging, withTAndUThrottled),
			ignore: IgnoreList{{Kind: rules.LeftoverThrottle}},
			want:   "[]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runAudit(t, clusterWith(tt.change).snapshotAfter(time.Hour))
			result.Ignore = tt.ignore

			wantEqual(t, "lasting kinds", fmt.Sprint(result.Verdict(finding.SeverityWarning, nil).Lasting), tt.want)
		})
	}
}
