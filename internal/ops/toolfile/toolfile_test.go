package toolfile

import (
	"strings"
	"testing"

	"kstate/model"
)

// Besides plain JSON, ReadReassignments accepts the output of kafka-reassign-partitions --generate.
// That has two JSON objects, which follow the headings currentTitle and proposedTitle.

const validPlan = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["any"]}]}`

func checkReadError(t *testing.T, input, want string) {
	t.Helper()
	_, err := ReadReassignments(strings.NewReader(input))
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("ReadReassignments(%q): got error %v, want it to contain %q", input, err, want)
	}
}

func TestReadReassignmentsAcceptsTrailingBlankLines(t *testing.T) {
	moves, err := ReadReassignments(strings.NewReader(validPlan + "\n\n"))
	if err != nil {
		t.Fatal(err)
	}

	if len(moves.List) != 1 || moves.List[0].TopicPartition != model.TP("t", 0) {
		t.Errorf("got %+v, want one reassignment of t-0", moves.List)
	}
}

func TestReadReassignmentsExplainsInvalidFile(t *testing.T) {
	tests := []struct{ name, input, wantErr string }{
		{"empty", "", "it is empty; an example: {"},
		{"truncated", "{", "it ends in the middle of the JSON"},
		{"array", "[]", "it contains a JSON array, not an object; an example: {"},
		{"not JSON", "x", "line 1 is not valid JSON at column 1"},
		{"no partitions", `{}`, `it has no "partitions"`},
		{"unknown version", `{"version":2}`, `"version" must be 1`},
		{"no proposed plan", currentTitle + "\n" + validPlan, "it has the current assignment, but no"},
		{"two proposed plans", proposedTitle + validPlan + proposedTitle + validPlan, "it has 2 proposed plans"},
		{"two objects", validPlan + validPlan, "there is more text after the JSON object, which ends at byte"},
		{"undecoded topic", `{"partitions":[{"topic":"t\ufffd","partition":0}]}`, "another encoding"},
		{"no topic", `{"version":1,"partitions":[{"partition":0}]}`, "entry 1 has no topic"},
		{
			name:    "two entries run together",
			input:   `{"partitions":[{"topic":"t","partition":0,"replicas":[1],"topic":"u","partition":0,"replicas":[2]}]}`,
			wantErr: `line 1: "topic" appears twice`,
		},
		{
			name:    "list of topics to move",
			input:   `{"version":1,"topics":[{"topic":"t"}]}`,
			wantErr: "kafka-reassign-partitions --generate makes a plan of it",
		},
		{
			name:    "partition number out of range",
			input:   `{"version":1,"partitions":[{"topic":"t","partition":99999999999}]}`,
			wantErr: "partition cannot be a JSON number 99999999999",
		},
		{
			name:    "null replica",
			input:   strings.Replace(validPlan, "[1]", "[1,null]", 1),
			wantErr: "t-0: replicas cannot have a JSON null",
		},
		{
			name:    "specific log directory",
			input:   strings.Replace(validPlan, "any", "/data", 1),
			wantErr: "t-0: kstate cannot move replicas between log directories",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { checkReadError(t, tt.input, tt.wantErr) })
	}
}

// Lines count from the start of the file, and columns count characters, not bytes.
func TestSyntaxErrorGivesPositionInFile(t *testing.T) {
	const trailingComma = `{"partitions":[{"topic":"é","partition":0,"replicas":[1,]}]}`
	generated := currentTitle + "\n{}\n\n" + proposedTitle + "\n" + trailingComma

	checkReadError(t, trailingComma, "line 1 is not valid JSON at column 57")
	checkReadError(t, generated, "line 5 is not valid JSON at column 57")
}

// Whatever the input, the parsers return only valid partitions, and their errors don't expose the
// messages of encoding/json.
func FuzzToolFiles(f *testing.F) {
	const plan = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2],"log_dirs":["any","any"]}]}`
	f.Add(plan)
	f.Add(currentTitle + "\n" + plan + "\n\n" + proposedTitle + "\n" + plan + "\n$ ")

	f.Fuzz(func(t *testing.T, text string) {
		moves, reassignmentErr := ReadReassignments(strings.NewReader(text))
		partitions, electionErr := ReadElection(strings.NewReader(text))

		for _, move := range moves.List {
			partitions = append(partitions, move.TopicPartition)
		}
		for _, tp := range partitions {
			if tp.Topic == "" || tp.Partition < 0 {
				t.Errorf("got the invalid partition %q", tp)
			}
		}

		if strings.Contains(text, "json") {
			return // an error may quote the input
		}
		for _, err := range []error{reassignmentErr, electionErr} {
			if err != nil && strings.Contains(err.Error(), "json:") {
				t.Errorf("got error %q, want one without encoding/json's wording", err)
			}
		}
	})
}
