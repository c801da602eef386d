package history

import (
	"cmp"

	"kstate/internal/util/cow"
	"kstate/model"
)

// sharedData remembers the newest values in a History that later records may share. The history's
// memory limit counts such a value only once, for the record that introduces it.
type sharedData struct {
	// moment is the newest snapshot of the cluster. Most of it reappears in the next one.
	moment *Moment

	// metadata identifies the entries of the newest UpdateMetadata request by their first element.
	// The controller sends the same slice of entries to each broker.
	metadata *model.UpdateMetadataEntry
}

// remember makes the shareable values in r the newest ones.
func (d *sharedData) remember(r *Record) {
	if r.Before != nil {
		d.moment = r.Before
	}
	if entries := sentMetadata(r.Step); len(entries) > 0 {
		d.metadata = &entries[0]
	}
}

// isNewMoment reports whether m is a Moment other than the newest one. m may be nil.
func (d *sharedData) isNewMoment(m *Moment) bool { return m != nil && m != d.moment }

// estimateNewBytes returns the approximate size of the shareable values that r introduces.
func (d *sharedData) estimateNewBytes(r *Record) int64 {
	const metadataEntryBytes = 120

	var bytes int64
	if entries := sentMetadata(r.Step); len(entries) > 0 && &entries[0] != d.metadata {
		bytes += metadataEntryBytes * int64(len(entries))
	}
	if m := r.Before; d.isNewMoment(m) {
		previous := cmp.Or(d.moment, m) // the first Moment is compared with itself
		bytes += m.estimateOwnBytes() + m.estimateChangedBytes(previous)
	}
	return bytes
}

// sentMetadata returns the entries of the UpdateMetadata request that s sends, or nil if it sends none.
func sentMetadata(s model.Step) []model.UpdateMetadataEntry {
	if send, ok := s.(*model.Send); ok {
		if request, ok := send.Request.(*model.UpdateMetadataRequest); ok {
			return request.Entries
		}
	}
	return nil
}

// estimateOwnBytes returns the size of the parts of m that moments never share.
func (m *Moment) estimateOwnBytes() int64 {
	const (
		momentBytes      = 264
		queuedEventBytes = 48
		checkpointBytes  = 6000
		batchEntryBytes  = 100
	)

	bytes := momentBytes + queuedEventBytes*len(m.Queue)
	if m.Checkpoint != nil {
		bytes += checkpointBytes + queuedEventBytes*m.QueueLen
	}
	if m.Open != nil {
		bytes += batchEntryBytes * len(m.Open.Entries)
	}
	return int64(bytes)
}

// estimateChangedBytes returns the size of the parts that m could share with the previous Moment,
// but doesn't. It compares storage and not contents, so Moment.reuseUnchanged must run first.
func (m *Moment) estimateChangedBytes(previous *Moment) int64 {
	const (
		viewBytes         = 520
		znodeTreeBytes    = 32
		brokerStatusBytes = 140
		channelBytes      = 100
	)
	var bytes int64

	// The view and the znodes are copy-on-write. Each keeps a running total of the bytes that it has
	// copied, so the increase is the size of its new data.
	if m.View != previous.View {
		bytes += viewBytes + max(0, m.View.CopiedBytes()-previous.View.CopiedBytes())
	}
	if m.Znodes != nil && previous.Znodes != nil {
		bytes += znodeTreeBytes + max(0, m.Znodes.Copied()-previous.Znodes.Copied())
	}

	if !cow.SharesSlice(m.Brokers, previous.Brokers) {
		bytes += brokerStatusBytes * int64(len(m.Brokers))
	}
	if !cow.SharesSlice(m.Channels, previous.Channels) {
		bytes += channelBytes * int64(len(m.Channels))
	}
	return bytes
}
