package toolfile

import (
	"strings"
	"testing"

	"kstate/model"
)

// If a file of moves is invalid, the error must explain why.
func TestMovesThatAreNone(t *testing.T) {
	const one = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["any"]}]}`
	for in, want := range map[string]string{
		"":                                       "it is empty; an example: {",
		"{":                                      "it ends in the middle of the JSON",
		"[]":                                     "it contains a JSON array, not an object; an example: {",
		"x":                                      "line 1 is not valid JSON at column 1",
		`{}`:                                     `it has no "partitions"`,
		`{"version":2}`:                          `"version" must be 1`,
		`{"version":1,"topics":[{"topic":"t"}]}`: "kafka-reassign-partitions --generate makes a plan of it",
		currentTitle + "\n" + one:                "it has the current assignment, but no",
		proposedTitle + one + proposedTitle + one: "it has 2 proposed plans",
		one + one: "there is more text after the JSON object, which ends at byte",
		`{"version":1,"partitions":[{"topic":"t","partition":99999999999}]}`: "partition cannot be a JSON number 99999999999",
		`{"version":1,"partitions":[{"partition":0}]}`:                       "entry 1 has no topic",
		strings.Replace(one, "[1]", "[1,null]", 1):                           "t-0: replicas cannot have a JSON null",
		strings.Replace(one, "any", "/data", 1):                              "t-0: kstate cannot move replicas between log directories",
	} {
		if _, err := ReadReassignments(strings.NewReader(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", in, err, want)
		}
	}
	if list, err := ReadReassignments(strings.NewReader(one + "\n\n")); err != nil || len(list.List) != 1 || list.List[0].TopicPartition != model.TP("t", 0) {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestSyntaxErrorsHaveTheirPositionInTheFile(t *testing.T) {
	const plan = `{"partitions":[{"topic":"é","partition":0,"replicas":[1,]}]}`
	for in, want := range map[string]string{
		plan: "line 1 is not valid JSON at column 57",
		currentTitle + "\n{}\n\n" + proposedTitle + "\n" + plan: "line 5 is not valid JSON at column 57",
	} {
		if _, err := ReadReassignments(strings.NewReader(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", in, err, want)
		}
	}
}

func FuzzToolFiles(f *testing.F) {
	const plan = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2],"log_dirs":["any","any"]}]}`
	f.Add(plan)
	f.Add(currentTitle + "\n" + plan + "\n\n" + proposedTitle + "\n" + plan + "\n$ ")
	f.Fuzz(func(t *testing.T, text string) {
		moves, movesErr := ReadReassignments(strings.NewReader(text))
		list, listErr := ReadElection(strings.NewReader(text))
		for _, m := range moves.List {
			list = append(list, m.TopicPartition)
		}
		for _, tp := range list {
			if tp.Topic == "" || tp.Partition < 0 {
				t.Errorf("%q is no partition", tp)
			}
		}
		for _, err := range []error{movesErr, listErr} {
			if err != nil && strings.Contains(err.Error(), "json:") && !strings.Contains(text, "json") {
				t.Errorf("Go's own words: %v", err)
			}
		}
	})
}
