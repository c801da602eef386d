package model

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"kstate/internal/util/text"
)

// This file formats names, numbers and lists for the operator, and parses the ones that the
// operator types.

// JoinIDs returns ids as a comma-separated list, such as "1,2,3".
func JoinIDs(ids []int32) string {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = strconv.Itoa(int(id))
	}
	return strings.Join(words, ",")
}

// NameBrokers formats broker IDs for use in a sentence, as in "broker 4" or "brokers 4, 5 and 11".
// An ID may also be the name of a registration's znode.
func NameBrokers[ID int32 | string](ids []ID) string { return NameFirstBrokers(ids, len(ids)) }

// NameFirstBrokers is like NameBrokers but lists at most n IDs, followed by a count of the rest.
func NameFirstBrokers[ID int32 | string](ids []ID, n int) string {
	switch {
	case len(ids) == 0:
		return "no broker"
	case len(ids) == 1:
		return fmt.Sprintf("broker %v", ids[0])
	case len(ids) > n:
		return "brokers " + text.FirstOf(ids, n, ", ")
	}

	last := len(ids) - 1
	return fmt.Sprintf("brokers %s and %v", text.FirstOf(ids[:last], last, ", "), ids[last])
}

// IDsOrNone is like JoinIDs, but returns "none" if ids is empty.
func IDsOrNone(ids []int32) string {
	if len(ids) == 0 {
		return "none"
	}
	return JoinIDs(ids)
}

// ParseIDs parses a list of broker IDs delimited by separator. The list may be enclosed in
// brackets, as in JSON.
func ParseIDs(text, separator string) ([]int32, error) {
	text = strings.TrimSpace(text)
	if strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") {
		text = text[1 : len(text)-1]
	}

	var ids []int32
	for part := range strings.SplitSeq(text, separator) {
		id, err := parseBrokerID(strings.TrimSpace(part))
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// ParseAssignment parses a replica assignment, which has one list of broker IDs per partition. For
// example, "1:2,2:3" has two partitions if partitionSeparator is "," and replicaSeparator is ":".
func ParseAssignment(text, partitionSeparator, replicaSeparator string) ([][]int32, error) {
	var lists [][]int32
	for part := range strings.SplitSeq(text, partitionSeparator) {
		ids, err := ParseIDs(part, replicaSeparator)
		if err != nil {
			return nil, err
		}
		lists = append(lists, ids)
	}
	return lists, nil
}

// ParseSetting parses text of the form key=value, trimming spaces around the key and the value.
func ParseSetting(text string) (key, value string, err error) {
	key, value, ok := strings.Cut(text, "=")
	key = strings.TrimSpace(key)
	value = strings.TrimSpace(value)
	if !ok || key == "" {
		return "", "", fmt.Errorf("%q is not key=value", strings.TrimSpace(text))
	}
	return key, value, nil
}

// LeaderName returns a leader's ID as text, or "none" for NoLeader.
func LeaderName(id int32) string {
	if id == NoLeader {
		return "none"
	}
	return strconv.Itoa(int(id))
}

// YesNo returns "yes" if b is true and "no" otherwise.
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// CheckPath returns an error explaining why ZooKeeper would reject path, or nil if path is valid.
// ZooKeeper: PathUtils.validatePath.
func CheckPath(path string) error {
	switch {
	case path == "/":
		return nil
	case path == "" || path[0] != '/':
		return errors.New("it does not begin with a slash")
	case path[len(path)-1] == '/':
		return errors.New("it ends in a slash")
	}

	for name := range strings.SplitSeq(path[1:], "/") {
		switch name {
		case "":
			return errors.New("it has an empty name")
		case ".", "..":
			return fmt.Errorf("it has the name %q", name)
		}
		for _, r := range name {
			if isIllegalInZnodeName(r) {
				return fmt.Errorf("it has the character %U", r)
			}
		}
	}
	return nil
}

// isIllegalInZnodeName reports whether ZooKeeper rejects a path that contains r.
func isIllegalInZnodeName(r rune) bool {
	isControl := r < ' ' || (r >= 0x7f && r <= 0x9f)
	isSurrogateOrPrivateUse := r >= 0xd800 && r <= 0xf8ff
	// Java stores a character above U+FFFF as two surrogates, so those are illegal too.
	isSpecialOrSupplementary := r >= 0xfff0
	return isControl || isSurrogateOrPrivateUse || isSpecialOrSupplementary
}
