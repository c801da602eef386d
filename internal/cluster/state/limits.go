package state

import (
	"fmt"
	"strings"

	"kstate/internal/util/limit"
)

// pathShown is how much of a path an error repeats.
const pathShown = 300

// CheckLimits refuses a znode with which the work on a cluster would not end.
func CheckLimits(path string, data []byte) error {
	err := limit.PathDepth.Check(int64(strings.Count(path, "/")))
	if err == nil && int64(len(data)) > limit.Replicas.Max && hasReplicas(path) {
		err = limit.Replicas.Check(longestList(data))
	}
	if err != nil {
		return fmt.Errorf("znode %.*s: %w", pathShown, path, err)
	}
	return nil
}

// hasReplicas is true for topics, states and reassignments, under any chroot.
func hasReplicas(path string) bool {
	return strings.Contains(path, "/brokers/topics/") || strings.HasSuffix(path, "/admin/reassign_partitions")
}

// longestList counts the members of the longest JSON array that has no arrays and objects in it.
func longestList(data []byte) (longest int64) {
	var members int64 // 0 outside such a list
	for _, b := range data {
		switch {
		case b == '[':
			members = 1
		case b == '{' || b == ']':
			longest, members = max(longest, members), 0
		case b == ',' && members > 0:
			members++
		}
	}
	return longest
}
