package model

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// This file formats names, numbers and lists for the operator, and parses the ones that the
// operator types.

// Printable returns s with unprintable characters, including newlines, escaped so that a terminal
// can display it safely. Use it for names and znode data, which may contain any bytes.
func Printable(s string) string {
	// Every line of output passes through here, and nearly all of it is printable ASCII, so skip
	// over that without decoding runes.
	asciiLen := 0
	for asciiLen < len(s) && s[asciiLen] >= ' ' && s[asciiLen] <= '~' {
		asciiLen++
	}
	if !strings.ContainsFunc(s[asciiLen:], isUnprintableRune) {
		return s
	}

	var b strings.Builder
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		char := s[:size]
		if isUnprintableRune(r) {
			// Use Go's escape sequence, without the surrounding quotes.
			quoted := strconv.Quote(char)
			char = quoted[1 : len(quoted)-1]
		}
		b.WriteString(char)
		s = s[size:]
	}
	return b.String()
}

// isUnprintableRune reports whether r is unprintable or stands for invalid UTF-8.
func isUnprintableRune(r rune) bool { return r == utf8.RuneError || !strconv.IsPrint(r) }

// JoinIDs returns ids as a comma-separated list, such as "1,2,3".
func JoinIDs(ids []int32) string {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = strconv.Itoa(int(id))
	}
	return strings.Join(words, ",")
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

// Plural returns n followed by the given noun, adding an "s" unless n is 1, as in "1 partition" and
// "2 partitions".
func Plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// FirstOf joins the first n elements of list with separator and appends a count of any others, as
// in "a, b and 3 more".
func FirstOf[T any](list []T, n int, separator string) string {
	var b strings.Builder
	for i, x := range list[:min(n, len(list))] {
		if i > 0 {
			b.WriteString(separator)
		}
		fmt.Fprint(&b, x)
	}

	if omitted := len(list) - n; omitted > 0 {
		fmt.Fprintf(&b, " and %d more", omitted)
	}
	return b.String()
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
