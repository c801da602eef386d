package model

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// How names, numbers and lists are written for people, and read from them.

// Printable returns s with unprintable characters, including newlines, escaped so that a terminal
// can display it safely. Use it for names and znode data, which may contain any bytes.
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

// JoinIDs returns ids as a comma-separated list, such as "1,2,3".
func JoinIDs(ids []int32) string {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = itoa(id)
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

// ParseAssignment parses a replica assignment, which has one list of broker IDs per partition. The
// last two arguments are the separators to expect between partitions and between the IDs in a list.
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

// ParseSetting parses text of the form key=value, trimming spaces around the key and the value.
func ParseSetting(text string) (key, value string, err error) {
	key, value, ok := strings.Cut(text, "=")
	key, value = strings.TrimSpace(key), strings.TrimSpace(value)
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
	return itoa(id)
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
func Plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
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
	if left := len(list) - n; left > 0 {
		fmt.Fprintf(&b, " and %d more", left)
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
			if r < ' ' || r >= 0x7f && r <= 0x9f || r >= 0xd800 && r <= 0xf8ff || r >= 0xfff0 {
				return fmt.Errorf("it has the character %U", r)
			}
		}
	}
	return nil
}
