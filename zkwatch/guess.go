package zkwatch

import (
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// Listing a znode's children costs a round trip, but most of Kafka's paths are predictable:
//
//	/brokers/topics/orders/partitions/0/state
//
// A topic has one child named partitions, whose children are numbered from 0, and each of those has
// one child named state. So Walk, and a Mirror with recursive watches, guess these paths and read
// them directly. They still list a large topic's partitions, and the children of any znode for which
// the guess may be wrong or incomplete.

const (
	partitionsChild = "/partitions"
	stateChild      = "/state"
)

// guessedChild returns the only child that Kafka creates under path, as "/name". It returns "" if
// there is no such child. The path excludes the chroot.
func guessedChild(path string) string {
	switch znode.ParsePath(path).Kind {
	case znode.TopicKind:
		return partitionsChild
	case znode.TopicPartitionKind:
		return stateChild
	}
	return ""
}

// stateSuffixes holds the paths of a small topic's state znodes, relative to its partitions znode.
// For a larger topic, listing the partitions costs little compared to reading them.
var stateSuffixes = [...]string{
	"/0/state", "/1/state", "/2/state", "/3/state", "/4/state", "/5/state", "/6/state", "/7/state",
}

// guessedStates returns the relative paths of the state znodes below path, if that is the partitions
// znode of a small topic. Otherwise it returns nil. The path excludes the chroot.
func guessedStates(path string, stat *model.Stat) []string {
	partitions := int(stat.NumChildren)
	if partitions <= 0 || partitions > len(stateSuffixes) {
		return nil
	}
	// The suffix is much cheaper to test than the path is to parse.
	if !strings.HasSuffix(path, partitionsChild) || znode.ParsePath(path).Kind != znode.TopicPartitionsKind {
		return nil
	}
	return stateSuffixes[:partitions]
}

// A partitionGuess marks the read of a partition whose path was guessed from its parent's number of
// children. The value is the parent's Pzxid plus one, so every child that the parent counted has a
// lower Czxid.
type partitionGuess int64

// notGuessed is the partitionGuess of every other read.
const notGuessed partitionGuess = 0

func guessBelow(parent *model.Stat) partitionGuess { return partitionGuess(parent.Pzxid + 1) }

// mayBeWrong reports whether the guessed partition couldn't be read or is newer than the guess. In
// that case the parent may have counted a child with another name, so its children must be listed.
func (g partitionGuess) mayBeWrong(res *readResult) bool {
	if g == notGuessed {
		return false
	}
	return res.code != model.CodeOK || res.stat.Czxid >= int64(g)
}
