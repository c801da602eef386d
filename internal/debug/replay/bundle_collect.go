package replay

import (
	"context"
	"fmt"
	"io"
	"time"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/timeline"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/progress"
)

// BundleOptions specifies what goes into a bundle. At least one of Cluster and Past must be set.
type BundleOptions struct {
	Cluster source.Source // nil for the znodes at the end of the past
	// Otherwise, if set, is asked for a Cluster if there is none and the past has no znodes.
	Otherwise func() (source.Source, error)
	Past      *PastOptions
	Last      time.Duration // how much of the past
	Bytes     int64         // of memory for the past
	Versions  Versions
}

// CollectBundle reads the cluster snapshot and the history that opt specifies and returns them as a Bundle.
func CollectBundle(ctx context.Context, opt BundleOptions) (*Bundle, error) {
	defer progress.Begin(ctx, "collecting the bundle", progress.Nothing).End()
	b := &Bundle{Versions: opt.Versions, At: opt.Versions.Made}
	b.Audit = func(w io.Writer, f *state.Snapshot) error {
		a, err := audit.Run(ctx, source.File{Saved: f})
		if err != nil {
			return err
		}
		trying := a.CountTries(ctx)
		a.AddRemedies(a.Findings)
		trying.End()
		return report.WriteAudit(w, a.Cluster, a.Findings, rules.Advice(a.Findings))
	}
	var err error
	if opt.Past != nil {
		if b.Past, err = lastOf(ctx, *opt.Past, opt.Last, opt.Bytes); err != nil {
			return nil, err
		}
	}
	if opt.Cluster == nil {
		end := timeline.FrameAt(&b.Past.Frame, b.Past.Frame.History, b.Past.Last)
		if t := timeline.Znodes(end); t != nil {
			b.Snapshot, b.At = b.Past.Snapshot(end, t, opt.Past.Given), end.Now
			return b, nil
		}
		if opt.Otherwise == nil {
			return nil, fmt.Errorf("%s has no znodes: pass --zookeeper, --context or --tree as well", end.Source)
		}
		if opt.Cluster, err = opt.Otherwise(); err != nil {
			return nil, err
		}
	}
	if b.Snapshot, err = opt.Cluster.Snapshot(ctx, source.ControllerZnodes); err != nil {
		return nil, err
	}
	return b, nil
}

// lastOf loads the final part of a recording, covering the given duration. The last argument is the
// approximate memory limit in bytes.
func lastOf(ctx context.Context, opt PastOptions, last time.Duration, bytes int64) (*Loaded, error) {
	opt.Derive, opt.MaxTransactions = true, int(bytes/TransactionBytes)
	r, err := OpenRecording(ctx, opt)
	if err != nil {
		return nil, err
	}
	ends, err := r.Ends()
	if err != nil {
		return nil, err
	}
	return r.Load(Span{From: ends - last.Milliseconds()}, bytes, r.Opens)
}
