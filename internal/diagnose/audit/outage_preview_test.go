package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/model"
)

const (
	failure  = model.OfflineStrategy
	shutdown = model.ControlledShutdownStrategy
)

func previewStop(t *testing.T, r *Result, s model.Strategy, broker int32) *model.ElectionPreview {
	scope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: broker}}
	return r.PreviewStop(t.Context(), model.PreviewElection{Strategy: s, Scope: scope, Stops: true})
}

func TestStopPreviewIsSafeOnlyIfCheckAgrees(t *testing.T) {
	t.Parallel()
	for name, snap := range brokenClusters(t) {
		r := judged(t, snap)
		for _, id := range r.Cluster.View().Live() {
			o, err := r.IfDown(t.Context(), id)
			for _, s := range []model.Strategy{failure, shutdown} {
				p := previewStop(t, r, s, id)
				objects := p.Stop.Objection != "" || (len(p.Groups) > 0 && p.Groups[0].Harm != 0)
				switch {
				case err == nil && !o.Safe && (!objects || p.Stop.Safe != ""):
					t.Errorf("%s, %s of broker %d: check says %q, and the preview %+v", name, s, id, o.Reason, p.Stop)
				case err != nil && !objects && p.Stop.Unknown == nil:
					t.Errorf("%s, %s of broker %d: check says %q, and the preview %+v", name, s, id, err, p.Stop)
				}
			}
		}
	}
}

func TestStopPreviewListsTheWorstFirst(t *testing.T) {
	needing := func(n string) func(*cluster) { return func(c *cluster) { c.needing(n) } }
	unclean := func(c *cluster) { c.set("topics/t", model.UncleanSetting, "true") }
	lastInSync := placedOn("2,1", 2, "2")
	for name, row := range map[string]struct {
		change   func(*cluster)
		strategy model.Strategy
		harm     model.StopHarm
		first    string
		unknown  string
	}{
		"failure":          {needing("1"), failure, 0, "u-0 to 3 by offline", ""},
		"shutdown":         {needing("1"), shutdown, 0, "u-0 to 3 by " + shutdown.String(), ""},
		"too few in sync":  {inOrder(needing("2"), placedOn("1,2", 1, "1,2")), failure, model.StopRejectsWrites, "t-0 to 1", ""},
		"an only replica":  {inOrder(needing("1"), placedOn("2", 2, "2")), shutdown, model.StopTakesOffline, "t-0 to -1", ""},
		"the last in sync": {lastInSync, shutdown, model.StopIsHeldUp, "t-0 to -1", "would lose records unless"},
		"unclean election": {inOrder(needing("1"), lastInSync, unclean), failure, model.StopLosesRecords, "t-0 to 1", ""},
		"no settings":      {lastInSync, failure, model.StopTakesOffline, "t-0 to -1", "min.insync.replicas is unknown"},
	} {
		c := healthy()
		row.change(c)
		p := previewStop(t, judged(t, c.Snapshot), row.strategy, 2)
		r := p.Results[p.Groups[0].Shown[0]]
		first := fmt.Sprintf("%s to %d by %s", r.TopicPartition, r.Verdict.Leader, r.Verdict.Strategy)
		if r.Harm != row.harm || !strings.HasPrefix(first, row.first) || (p.Stop.Safe != "") != (row.harm == 0) {
			t.Errorf("%s: %s, harm %d, %+v", name, first, r.Harm, p.Stop)
		}
		if unknown := strings.Join(p.Stop.Unknown, "; "); !strings.Contains(unknown, row.unknown) || (unknown == "") != (row.unknown == "") {
			t.Errorf("%s: unknown: %q", name, unknown)
		}
	}
}

func TestStopPreviewGivesNoAllClearInAnUnsettledCluster(t *testing.T) {
	for want, change := range map[string]func(*cluster, *model.Frame){
		"":              func(*cluster, *model.Frame) {},
		"not connected": func(_ *cluster, f *model.Frame) { f.Connection.Connected = false },
		"unfinished work": func(_ *cluster, f *model.Frame) {
			f.Run = model.Paused
			f.QueueLen = 1
		},
		"broker 3 is stopping too": func(_ *cluster, f *model.Frame) {
			memory := model.NewCluster()
			memory.SetShuttingDown(3, true)
			f.View = memory.Freeze()
		},
		"broker 4 is down": func(c *cluster, _ *model.Frame) { placedOn("4,1,3", 4, "4,1,3")(c) },
	} {
		c := healthy()
		c.needing("1")
		f := ownFrame(1, 1)
		f.Connection.Connected = true
		change(c, f)
		var m Monitor
		m.Check(c.Snapshot, f)
		scope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 2}}
		verdict := m.PreviewStop(model.PreviewElection{Strategy: failure, Scope: scope, Stops: true}, f).Stop
		if (verdict.Safe != "") != (want == "") || !strings.Contains(strings.Join(verdict.Unknown, "; "), want) {
			t.Errorf("got %+v, want %q", verdict, want)
		}
	}
}

func TestStopPreviewQuotesTheSessionTimeoutOfACrash(t *testing.T) {
	c := healthy()
	if p := previewStop(t, judged(t, c.Snapshot), shutdown, 2); p.Stop.Stall != "" {
		t.Errorf("a shutdown: %q", p.Stop.Stall)
	}
	if p := previewStop(t, judged(t, c.Snapshot), failure, 2); !strings.HasSuffix(p.Stop.Stall, "(by default 18 s, or 6 s before Kafka 2.5)") {
		t.Errorf("without the setting: %q", p.Stop.Stall)
	}
	given := config.OfFile("server.properties", map[string]string{config.SessionTimeout: "4500"})
	if p := previewStop(t, judged(t, c.With(given)), failure, 2); !strings.HasSuffix(p.Stop.Stall, "(4.5 s)") {
		t.Errorf("with the setting: %q", p.Stop.Stall)
	}
}
