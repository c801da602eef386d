package paste

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// This file separates what a tool printed from what a terminal, mail client or chat program added:
// line breaks inside the output, and closing marks at the end.

// maxWrappedLines is how many line breaks are accepted within a line of kcat output, or within a
// --describe entry that hasn't reached its last required field.
const maxWrappedLines = 4

var (
	// closingMarks matches the end of a quotation or sentence, such as `"`, "```", "</pre>", "{code}",
	// "[/code]" or a final dot. It matches only the last dot of "...", so that an abbreviated value
	// stays invalid.
	closingMarks = regexp.MustCompile("(?:[`\"'”’)|*;!?]|</?[a-z]+ ?/?>|\\{[a-z]+\\}|\\[/[a-z]+\\])[^\\d]*$|\\.$")

	// listRemainder matches a line that begins with a piece of a broker list, and captures that
	// piece. Only a field name, a closing mark or nothing may follow: it matches "2,3 Isr: 1" and
	// "2,3", but not "7 brokers are new".
	listRemainder = regexp.MustCompile(`^([\d,]+)(?:\s*$|\s+[A-Z][A-Za-z ]*:|\s+(?:Adding|Removing)\s*$|[^\w\s.,:-])`)

	// replicaList matches "Replicas: 1,2,3" or "replicas: 1, 2, 3", and captures the list.
	replicaList = regexp.MustCompile(`[Rr]eplicas: ?(\d+(?:, ?\d+)*)`)
)

// firstWord returns the value at the start of text without any trailing material, such as a remark,
// the next shell prompt or the end of a code block.
func firstWord(text string) string {
	words := strings.Fields(strings.ReplaceAll(text, ", ", ","))
	if len(words) == 0 {
		return ""
	}
	return closingMarks.ReplaceAllString(words[0], "")
}

// parseIDs parses a comma-separated list of broker IDs, which may be empty.
func parseIDs(text string) (ids []int32, ok bool) {
	word := firstWord(text)
	if word == "" {
		return nil, true
	}
	ids, err := model.ParseIDs(word, ",")
	return ids, err == nil
}

// continuesList reports whether text ends in a broker list that wraps onto the next line.
func continuesList(text, next string) bool {
	match := listRemainder.FindStringSubmatch(next)
	if match == nil {
		return false
	}
	breaksAtComma := next[0] == ',' || strings.HasSuffix(strings.TrimSpace(text), ",")
	if breaksAtComma {
		return true
	}

	// The break may have split an ID. The rejoined ID must be one of the partition's replicas, which
	// guards against an unrelated line that happens to begin with a number.
	digitsBefore := text[len(strings.TrimRight(text, digits)):]
	digitsAfter, _, _ := strings.Cut(match[1], ",")
	return slices.Contains(replicasIn(text), digitsBefore+digitsAfter)
}

// replicasIn returns the IDs in the first replica list in text, or nil if there is none.
func replicasIn(text string) []string {
	match := replicaList.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return strings.Split(strings.ReplaceAll(match[1], " ", ""), ",")
}

// brokenPhrase reports whether one of the phrases is split between the end of text and the start of
// the next line. The returned gap is " " if the line break replaced a space, and "" otherwise.
func brokenPhrase(text, next string, phrases ...string) (gap string, isBroken bool) {
	for _, phrase := range phrases {
		for i := 1; i < len(phrase); i++ {
			head, tail := phrase[:i], phrase[i:]
			if !endsWithWord(text, head) {
				continue
			}

			tail, brokeAtSpace := strings.CutPrefix(tail, " ")
			if !strings.HasPrefix(next, tail) {
				continue
			}
			if brokeAtSpace {
				return " ", true
			}
			return "", true
		}
	}
	return "", false
}

// endsWithWord reports whether text ends with a space or tab followed by suffix.
func endsWithWord(text, suffix string) bool {
	before, found := strings.CutSuffix(text, suffix)
	return found && (strings.HasSuffix(before, " ") || strings.HasSuffix(before, "\t"))
}
