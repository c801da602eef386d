package statetree

import (
	"cmp"
	_ "embed"
	"strings"
	"sync"

	"kstate/model"
)

// variablesFile has a heading, followed by lines of the form "ROW | NOTE | NAME NAME ...". ROW is
// the key of a field, or empty for Controller itself.
//
//go:embed variables.txt
var variablesFile string

// A variable lets a search for a name from Kafka's source code find the corresponding row. It is
// needed if the row has a different name, or if the row is a group that may be empty.
type variable struct {
	name string
	note string // how it relates to the row, as a sentence without its subject: "is listed here"
	row  ID
}

// variablesWith returns the variables whose names contain text, ignoring case.
func variablesWith(text string) []variable {
	var found []variable
	for _, v := range allVariables() {
		if containsFold(v.name, text) {
			found = append(found, v)
		}
	}
	return found
}

// allVariables caches the result of listVariables, because WhyFound may need it for every frame.
var allVariables = sync.OnceValue(listVariables)

// listVariables returns the partition and replica states, followed by the names in variablesFile.
func listVariables() []variable {
	var all []variable
	for _, state := range model.PartitionStates {
		name := state.String()
		all = append(all, variable{name: name, note: "is a value of partitionStates", row: partitionStates.child(name)})
	}
	for _, state := range model.ReplicaStates {
		name := state.String()
		all = append(all, variable{name: name, note: "is a value of replicaStates", row: replicaStates.child(name)})
	}

	const rowColumn, noteColumn, namesColumn = 0, 1, 2
	_, table, _ := strings.Cut(variablesFile, "\n")
	for line := range strings.Lines(table) {
		columns := strings.Split(line, "|")
		row := Controller
		if key := strings.TrimSpace(columns[rowColumn]); key != "" {
			row = row.child(key)
		}
		for name := range strings.FieldsSeq(columns[namesColumn]) {
			all = append(all, variable{name: name, note: strings.TrimSpace(columns[noteColumn]), row: row})
		}
	}
	return all
}

// WhyFound explains why a search for the given text found a row whose name doesn't contain that
// text. The explanation names the matching Kafka variable and says how it relates to the row. If
// the row's own name matches, WhyFound returns "".
func WhyFound(id ID, text string) (why string) {
	text = unqualified(text)
	if containsFold(id.Name(), text) {
		return ""
	}

	// Use the row's first matching variable, unless another one matches exactly.
	for _, v := range variablesWith(text) {
		if v.row == id && (why == "" || strings.EqualFold(v.name, text)) {
			why = v.name + " " + v.note + "."
		}
	}
	return why
}

// unqualified trims spaces from a search text. It also removes "controllerContext." before a name,
// because the text may have been pasted from Kafka's source.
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
