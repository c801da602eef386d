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
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// BundleOptions say what goes into a bundle. It needs a Cluster, a Past, or both.
type BundleOptions struct {
	Cluster  source.Source // nil for the znodes at the end of the past
	Past     *PastOptions
	Last     time.Duration // how much of the past
	Versions Versions
}

// bundleBytes is the memory for the past of a bundle.
const bundleBytes = 512 << 20

// CollectBundle collects a bundle.
func CollectBundle(ctx context.Context, opt BundleOptions) (*Bundle, error) {
	b := &Bundle{Versions: opt.Versions, At: opt.Versions.Made, Tree: znodes.New()}
	b.Audit = func(w io.Writer, f *state.File) error {
		a, err := audit.Run(ctx, source.File{Tree: f}, nil)
		if err != nil {
			return err
		}
		a.Remedies()
		return report.WriteAudit(w, a.Survey, a.Findings)
	}
	if opt.Past != nil {
		var err error
		if b.Past, err = lastOf(ctx, *opt.Past, opt.Last); err != nil {
			return nil, err
		}
	}
	if opt.Cluster == nil {
		end := timeline.FrameAt(&b.Past.Frame, b.Past.Frame.History, b.Past.Last)
		t := timeline.Znodes(end)
		if t == nil {
			return nil, fmt.Errorf("%s has no znodes: give --zookeeper or --tree as well", end.Source)
		}
		b.Tree, b.At, b.Config = *t, end.Now, source.RecordedConfig(end, t)
		return b, nil
	}
	f, err := opt.Cluster.File(ctx, false)
	if err != nil {
		return nil, err
	}
	b.Config = f.Config
	for _, z := range f.Znodes {
		if path, ok := model.StripChroot(f.Chroot, z.Path); ok {
			stat := model.Stat{Czxid: z.Czxid, Version: z.Version}
			if z.Ephemeral {
				stat.EphemeralOwner = 1 // a tree file has no sessions
			}
			b.Tree.Apply(&model.Znode{Path: path, Data: z.Data, Stat: stat, Err: z.Error})
		}
	}
	return b, nil
}

// lastOf loads the end of a past.
func lastOf(ctx context.Context, opt PastOptions, last time.Duration) (*Loaded, error) {
	opt.Derive, opt.MaxTransactions = true, bundleBytes/TransactionBytes
	r, err := OpenRecording(ctx, opt)
	if err != nil {
		return nil, err
	}
	ends, err := r.Ends()
	if err != nil {
		return nil, err
	}
	return r.Load(Span{From: ends - last.Milliseconds()}, bundleBytes, r.Opens)
}
