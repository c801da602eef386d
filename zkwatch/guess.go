package zkwatch

import (
	"strings"

	"kstate/model"
)

const stateChild, partitionsChild = "/state", "/partitions"

// guessedChild is the only child that Kafka creates under a path (without the chroot), as "/name", or "".
// Reading it together with its parent saves a request for the list of children.
func guessedChild(path string) string {
	switch model.ParsePath(path).Kind {
	case model.TopicZnode:
		return partitionsChild
	case model.TopicPartitionZnode:
		return stateChild
	}
	return ""
}

// fewPartitions are the ends of the paths of a small topic's states. For a larger one, a list costs little beside them.
var stateSuffixes = [...]string{"/0/state", "/1/state", "/2/state", "/3/state", "/4/state", "/5/state", "/6/state", "/7/state"}

// guessedStates are the states below a path (without the chroot), if that is the parent of a few partitions.
// Kafka numbers them from 0, so their number saves the request for their names.
func guessedStates(path string, stat *model.Stat) []string {
	if n := int(stat.NumChildren); n > 0 && n <= len(stateSuffixes) && strings.HasSuffix(path, partitionsChild) &&
		model.ParsePath(path).Kind == model.TopicPartitionsZnode {
		return stateSuffixes[:n]
	}
	return nil
}

// A guess marks a read whose path was predicted instead of being found by listing the parent's
// children. This is possible because Kafka numbers partitions from 0.
//
// The value is the parent's Pzxid plus one, and is used to detect a wrong prediction. Zero means
// that the path wasn't predicted.
type guess int64

func guessBelow(parent *model.Stat) guess { return guess(parent.Pzxid + 1) }

// mayBeWrong tells that the znode may not be one of those that its parent has counted. Then they must be listed.
func (g guess) mayBeWrong(v *readResult) bool {
	return g != 0 && (v.code != model.CodeOK || v.stat.Czxid >= int64(g))
}
