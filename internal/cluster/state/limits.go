package state

import (
	"fmt"
	"strings"

	"kstate/internal/util/limit"
)

// pathShown is how much of a path an error repeats.
const pathShown = 300

// CheckLimits returns an error if a znode's path is too deep or its replica list is too long.
// Either would make processing the cluster too slow.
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

// hasReplicas reports whether the znode at path may contain a replica list. Topics, partition
// states and the reassignment request all do. The path may include any chroot.
func hasReplicas(path string) bool {
	return strings.Contains(path, "/brokers/topics/") || strings.HasSuffix(path, "/admin/reassign_partitions")
}

// longestList returns the length of the longest JSON array in data that contains no arrays or objects.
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
