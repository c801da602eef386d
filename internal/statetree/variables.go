package statetree

import (
	"cmp"
	_ "embed"
	"strings"

	"kstate/model"
)

//go:embed variables.txt
var variablesFile string

// A variable lets a search for a name from Kafka's source code find the corresponding row. It is
// needed if the row has a different name, or if the row is a group that may be empty.
type variable struct {
	name, note string
	row        ID
}

// variablesWith returns those whose names contain a text, in any case.
func variablesWith(text string) (found []variable) {
	add := func(name, note string, row ID) {
		if containsFold(name, text) {
			found = append(found, variable{name, note, row})
		}
	}
	for _, s := range model.PartitionStates {
		add(s.String(), "is a value of partitionStates", partitionStates.child(s.String()))
	}
	for _, s := range model.ReplicaStates {
		add(s.String(), "is a value of replicaStates", replicaStates.child(s.String()))
	}
	_, table, _ := strings.Cut(variablesFile, "\n")
	for line := range strings.Lines(table) {
		columns := strings.Split(line, "|")
		row := Controller
		if name := strings.TrimSpace(columns[0]); name != "" {
			row = row.child(name)
		}
		for name := range strings.FieldsSeq(columns[2]) {
			add(name, strings.TrimSpace(columns[1]), row)
		}
	}
	return found
}

// WhyFound explains why a search for the given text found a row whose name doesn't contain that
// text. The explanation names the matching Kafka variable and says how it relates to the row. If
// the row's own name matches, WhyFound returns "".
func WhyFound(id ID, text string) (why string) {
	text = unqualified(text)
	if containsFold(id.Name(), text) {
		return ""
	}
	for _, v := range variablesWith(text) {
		if v.row == id && (why == "" || strings.EqualFold(v.name, text)) {
			why = v.name + " " + v.note + "."
		}
	}
	return why
}

// unqualified trims a search, which may be pasted from Kafka's source.
func unqualified(text string) string {
	text = strings.TrimSpace(text)
	owner, name, _ := strings.Cut(text, ".")
	if strings.EqualFold(owner, "controllerContext") {
		return cmp.Or(name, owner)
	}
	return text
}

func containsFold(name, part string) bool {
	return strings.Contains(strings.ToLower(name), strings.ToLower(part))
}
