package replay

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

// maskSnapshotZnodes returns a new snapshot that holds only the masked znodes of src.
func (m *masker) maskSnapshotZnodes(ctx context.Context, src *state.Snapshot) *state.Snapshot {
	copying := progress.Begin(ctx, "choosing what goes into the bundle", progress.Znodes)
	defer copying.End()
	copying.Set(0, src.Znodes.Len())

	dst := state.NewSnapshot("")
	forEachZnode(&src.Znodes, func(z model.Znode) {
		if masked, ok := m.maskZnode(z); ok {
			copied := masked.toModel()
			copied.Code = z.Code // toModel can only guess the code from the error's text
			dst.Apply(copied)
		}
		copying.Add(1)
	})
	return dst
}

// reuseMaskedZnodes makes m take a znode's masked data from the masked snapshot, instead of masking it
// again, whenever the znode has the same data as in the original one.
func (m *masker) reuseMaskedZnodes(original, masked *state.Snapshot) {
	m.originalTree = &original.Znodes
	m.maskedTree = &masked.Znodes
}

// maskSnapshotMetadata masks the settings, broker responses and unstable paths of src into dst.
func (m *masker) maskSnapshotMetadata(dst, src *state.Snapshot) error {
	cfg, err := m.maskConfig(src.Config)
	if err != nil {
		return err
	}

	dst.Config = cfg
	dst.Brokers = m.maskAnswers(src.Brokers)
	dst.UnstablePaths = m.maskPaths(src.UnstablePaths)
	slices.Sort(dst.UnstablePaths)
	return nil
}
