package words

import (
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"kstate/ui/internal/canvas"
)

// This file shortens one topic name by leaving out whole words:
//
//	prod.us-east-1.billing.invoice-paid.v1
//	    …us-east-1…        invoice-paid.v1    beside the same topic of another region
//	              …billing.invoice-paid.v1    otherwise
//
// An abbreviation is also a pattern, in which each ellipsis stands for any text. It is told apart from a
// rival name by keeping words until the rival no longer matches it. The rival's own abbreviation does match
// the rival, so the two can't look the same, whatever their widths.

// wordSeparators are the characters that separate the words of a topic name.
const wordSeparators = ".-_"

// An abbreviation is a name together with the choice of the words to show.
type abbreviation struct {
	name  string
	words []word
}

// A word is name[start:end].
type word struct {
	start, end int
	segment    int // words of one segment, such as us-east-1, are shown together if there is room
	isKept     bool
}

// abbreviate shortens name to w columns, so that it differs from any abbreviation of the shown names. If
// there is room, it also differs from the similar names.
func abbreviate(name string, w int, shown, similar []string) string {
	a := newAbbreviation(name)
	rivals := slices.Concat(shown, similar)
	subject := a.subjectStart()

	fits := a.tellApart(rivals, subject, w)
	for tail := subject; !fits && tail < len(a.words); tail++ {
		fits = a.tellApart(shown, tail, w)
	}
	if !fits {
		return withTag(name, w, shown)
	}

	a.fill(w, rivals)
	return a.String()
}

// newAbbreviation divides name into words, none of which is kept yet.
func newAbbreviation(name string) *abbreviation {
	const (
		maxWordLen    = 16 // a longer one, such as a hash, is divided into parts
		partLen       = 4
		maxSegmentLen = 24 // in a longer one, each word counts as a segment
	)

	a := &abbreviation{name: name}
	offset := 0
	segment := 0
	for dotted := range strings.SplitSeq(name, ".") {
		for text := range strings.SplitSeq(strings.ReplaceAll(dotted, "_", "-"), "-") {
			parts := []string{text}
			if len(text) > maxWordLen {
				parts = chunks(text, partLen)
			}
			for _, part := range parts {
				a.words = append(a.words, word{start: offset, end: offset + len(part), segment: segment})
				offset += len(part)
				if len(dotted) > maxSegmentLen {
					segment++
				}
			}
			offset++ // the separator
		}
		segment++
	}
	return a
}

// chunks divides s into parts of n characters.
func chunks(s string, n int) (parts []string) {
	start := 0
	count := 0
	for i := range s {
		if count == n {
			parts = append(parts, s[start:i])
			start = i
			count = 0
		}
		count++
	}
	return append(parts, s[start:])
}

// subjectStart returns the first word of the last segments that say something. A version alone doesn't.
func (a *abbreviation) subjectStart() int {
	const minSubjectLen = 8

	for i := len(a.words) - 1; i > 0; i-- {
		startsSegment := a.words[i].segment != a.words[i-1].segment
		if startsSegment && len(a.name)-a.words[i].start >= minSubjectLen {
			return i
		}
	}
	return 0
}

// tellApart keeps the words from index tail on, and those before it that no rival may match. It reports
// whether the result fits in w columns.
func (a *abbreviation) tellApart(rivals []string, tail, w int) bool {
	for i := range a.words {
		a.words[i].isKept = i >= tail
	}

	// Most rivals end differently.
	ending := a.name[a.words[tail].start:]
	var alike []string
	for _, rival := range rivals {
		if rival != a.name && strings.HasSuffix(rival, ending) {
			alike = append(alike, rival)
		}
	}

	for _, rival := range alike {
		for i := a.wordAt(commonPrefixLen(a.name, rival)); i >= 0 && a.matches(rival); i-- {
			a.words[i].isKept = true
		}
		for i := 0; i < tail && a.matches(rival); i++ { // the rival only has more words
			a.words[i].isKept = true
		}
	}

	// A word that was kept for one rival may have been made needless by a later one.
	for i := 0; i < tail && a.width() > w; i++ {
		if a.words[i].isKept {
			a.words[i].isKept = false
			a.words[i].isKept = slices.ContainsFunc(alike, a.matches)
		}
	}
	return a.width() <= w
}

// wordAt returns the index of the word that has the given byte, or else ends before it.
func (a *abbreviation) wordAt(offset int) int {
	i := len(a.words) - 1
	for a.words[i].start > offset {
		i--
	}
	return i
}

// fill uses the rest of w columns. It completes the segments that are shown in part. Then it adds the first
// segment, unless a rival begins with it too, and lastly lengthens the end.
func (a *abbreviation) fill(w int, rivals []string) {
	for _, kept := range slices.Backward(slices.Clone(a.words)) {
		if kept.isKept {
			a.keepSegment(kept.segment, w)
		}
	}

	head := a.name[:a.words[0].end]
	sharesHead := func(rival string) bool { return rival != a.name && strings.HasPrefix(rival, head) }
	if !slices.ContainsFunc(rivals, sharesHead) {
		a.keepSegment(0, w)
	}

	for _, last := range slices.Backward(a.words) {
		if last.segment == 0 || !a.keepSegment(last.segment, w) {
			return
		}
	}
}

// keepSegment keeps all words of a segment if they fit in w columns, and reports whether they do.
func (a *abbreviation) keepSegment(segment, w int) bool {
	var added []*word
	for i := range a.words {
		if candidate := &a.words[i]; candidate.segment == segment && !candidate.isKept {
			candidate.isKept = true
			added = append(added, candidate)
		}
	}

	if added == nil || a.width() <= w {
		return true
	}
	for _, tooMuch := range added {
		tooMuch.isKept = false
	}
	return false
}

// parts returns the runs of kept words, which the ellipses separate. The first is empty if the name's start
// is left out. The last word is always kept.
func (a *abbreviation) parts() []string {
	parts := make([]string, 0, 4)
	if !a.words[0].isKept {
		parts = append(parts, "")
	}

	start := 0
	for i, current := range a.words {
		if !current.isKept {
			continue
		}
		if i > 0 && !a.words[i-1].isKept {
			start = current.start
		}
		if i == len(a.words)-1 || !a.words[i+1].isKept {
			parts = append(parts, a.name[start:current.end])
		}
	}
	return parts
}

func (a *abbreviation) String() string           { return strings.Join(a.parts(), canvas.Ellipsis) }
func (a *abbreviation) width() int               { return canvas.Width(a.String()) }
func (a *abbreviation) matches(name string) bool { return HasParts(name, a.parts()) }

// HasParts reports whether name could be shortened to the given parts, with an ellipsis between each two.
func HasParts(name string, parts []string) bool {
	if len(parts) == 1 {
		return name == parts[0]
	}

	rest, hasHead := strings.CutPrefix(name, parts[0])
	rest, hasTail := strings.CutSuffix(rest, parts[len(parts)-1])
	if !hasHead || !hasTail {
		return false
	}
	for _, part := range parts[1 : len(parts)-1] {
		_, after, found := strings.Cut(rest, part)
		if !found {
			return false
		}
		rest = after
	}
	return true
}

// withTag returns the end of name and a tag, as in "…paid.v1#3k". It is the last resort, for a width at
// which no words tell the name from the shown ones. No topic name has a #.
func withTag(name string, w int, shown []string) string {
	const minTagLen = 2

	tag := hashOf(name)
	tagLen := minTagLen
	for _, rival := range shown {
		if rival != name {
			tagLen = max(tagLen, commonPrefixLen(tag, hashOf(rival))+1)
		}
	}
	tag = "#" + tag[:min(tagLen, len(tag))]

	endWidth := w - len(tag) - canvas.Width(canvas.Ellipsis)
	if endWidth < 0 {
		return tag
	}
	return canvas.Ellipsis + canvas.CutLeft(name, canvas.Width(name)-endWidth) + tag
}

// hashOf returns a hash of name in digits and letters, the most varied first.
func hashOf(name string) string {
	const base = 36

	hash := fnv.New64a()
	hash.Write([]byte(name))
	digits := []byte(strconv.FormatUint(hash.Sum64(), base))
	slices.Reverse(digits)
	return string(digits)
}
