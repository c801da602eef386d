package model

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// How names, numbers and lists are written for people, and read from them.

// Printable is a text that a terminal can show. Names and payloads may contain anything,
// so unprintable characters, also line ends, are escaped.
func Printable(s string) string {
	strange := func(r rune) bool { return r == utf8.RuneError || !strconv.IsPrint(r) }
	ascii := 0 // nearly all is, and every line of output comes through here
	for ascii < len(s) && s[ascii] >= ' ' && s[ascii] <= '~' {
		ascii++
	}
	if strings.IndexFunc(s[ascii:], strange) < 0 {
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		text := s[:n]
		if strange(r) {
			quoted := strconv.Quote(text)
			text = quoted[1 : len(quoted)-1]
		}
		b.WriteString(text)
		s = s[n:]
	}
	return b.String()
}

// JoinIDs writes ids with commas: 1,2,3.
func JoinIDs(ids []int32) string {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = itoa(id)
	}
	return strings.Join(words, ",")
}

// IDsOrNone is JoinIDs, or "none" if there are no ids.
func IDsOrNone(ids []int32) string {
	if len(ids) == 0 {
		return "none"
	}
	return JoinIDs(ids)
}

// ParseIDs reads a list of broker ids. It may stand in brackets, as in JSON.
func ParseIDs(text, separator string) ([]int32, error) {
	if text = strings.TrimSpace(text); strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") {
		text = text[1 : len(text)-1]
	}
	var ids []int32
	for part := range strings.SplitSeq(text, separator) {
		id, err := parseBroker(strings.TrimSpace(part))
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// ParseAssignment reads a list of broker ids for each partition.
func ParseAssignment(text, partitions, replicas string) ([][]int32, error) {
	var lists [][]int32
	for part := range strings.SplitSeq(text, partitions) {
		ids, err := ParseIDs(part, replicas)
		if err != nil {
			return nil, err
		}
		lists = append(lists, ids)
	}
	return lists, nil
}

// ParseSetting reads a setting as key=value, without the spaces around both.
func ParseSetting(text string) (key, value string, err error) {
	key, value, ok := strings.Cut(text, "=")
	key, value = strings.TrimSpace(key), strings.TrimSpace(value)
	if !ok || key == "" {
		return "", "", fmt.Errorf("%q is not key=value", strings.TrimSpace(text))
	}
	return key, value, nil
}

// LeaderName is the id of a leader, or "none" for NoLeader.
func LeaderName(id int32) string {
	if id == NoLeader {
		return "none"
	}
	return itoa(id)
}

// YesNo is yes or no.
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// Plural is a number with its noun: 1 partition, 2 partitions.
func Plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// FirstOf lists at most n things, and counts the others: a, b and 3 more.
func FirstOf[T any](list []T, n int, separator string) string {
	var b strings.Builder
	for i, x := range list[:min(n, len(list))] {
		if i > 0 {
			b.WriteString(separator)
		}
		fmt.Fprint(&b, x)
	}
	if left := len(list) - n; left > 0 {
		fmt.Fprintf(&b, " and %d more", left)
	}
	return b.String()
}

// CheckPath says why ZooKeeper refuses a path; nil if it is valid.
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
			if r < ' ' || r >= 0x7f && r <= 0x9f || r >= 0xd800 && r <= 0xf8ff || r >= 0xfff0 {
				return fmt.Errorf("it has the character %U", r)
			}
		}
	}
	return nil
}
