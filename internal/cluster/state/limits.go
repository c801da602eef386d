package state

import (
	"fmt"
	"strings"

	"kstate/internal/util/limit"
)

// maxPathInError is the number of characters of a path that an error message includes.
const maxPathInError = 300

// CheckLimits returns an error if a znode's path is too deep or its replica list is too long.
// Either would make processing the cluster too slow.
func CheckLimits(path string, data []byte) error {
	err := limit.PathDepth.Check(int64(strings.Count(path, "/")))

	// Data with fewer bytes than the limit can't hold too many replicas, so it need not be scanned.
	if err == nil && int64(len(data)) > limit.Replicas.Max && hasReplicas(path) {
		err = limit.Replicas.Check(longestList(data))
	}

	if err != nil {
		return fmt.Errorf("znode %.*s: %w", maxPathInError, path, err)
	}
	return nil
}

// hasReplicas reports whether the znode at path may contain a replica list. Topics, partition
// states and the reassignment request all do. The path may include any chroot.
func hasReplicas(path string) bool {
	return strings.Contains(path, "/brokers/topics/") || strings.HasSuffix(path, "/admin/reassign_partitions")
}

// longestList returns the length of the longest JSON array in data that contains no arrays or
// objects. It only counts commas and doesn't parse the JSON, so the result is an estimate.
func longestList(data []byte) (longest int64) {
	var length int64 // of the current array so far; 0 outside such an array
	for _, b := range data {
		switch {
		case b == '[':
			length = 1
		case b == '{' || b == ']':
			longest = max(longest, length)
			length = 0
		case b == ',' && length > 0:
			length++
		}
	}
	return longest
}
