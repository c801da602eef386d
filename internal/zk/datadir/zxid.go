package datadir

// A zxid has the leader's epoch in its upper 32 bits and a counter in the lower 32. The counter goes
// up by 1 with each transaction, and starts at 1 in each epoch.
const counterBits = 32

// standaloneEpoch is the epoch of a standalone server. An ensemble starts in the next one.
const standaloneEpoch = 0

// noZxid stands for a transaction that is unknown or doesn't exist.
const noZxid = -1

func epochOf(zxid int64) int64 { return zxid >> counterBits }

// firstZxidOf returns the zxid of an epoch's first transaction.
func firstZxidOf(epoch int64) int64 { return epoch<<counterBits | 1 }

// gapBetween returns the transactions that are missing between two consecutive records, or nil.
// The zxids don't show whether any are missing at the end of an epoch.
func gapBetween(before, after int64) *Anomaly {
	expected := before + 1
	if epochOf(after) > epochOf(before) {
		expected = firstZxidOf(epochOf(after))
	}
	if after <= expected {
		return nil
	}
	return &Anomaly{Kind: Missing, From: expected, To: after - 1}
}
