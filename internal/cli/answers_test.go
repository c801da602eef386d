package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// testdata/answers holds the clusters and logs of operators' incidents. Beside each is a NAME.expect.json
// file with the commands that an operator would run, and what their output must and must not contain:
//
//	{
//	  "for": "NAME.json",
//	  "ask": ["kstate why partition orders-0 --tree NAME.json"],
//	  "must_name": ["broker 3"],
//	  "must_not_say": ["nothing wrong"],
//	  "kafka_3_9_1": {"failover": {"starts": true, "epoch": 8}}
//	}

const incidentDir = "testdata/answers"

// An incident is the contents of a NAME.expect.json file.
type incident struct {
	For        string   `json:"for"`          // the file with the cluster or log
	Ask        []string `json:"ask"`          // command lines, with file names relative to incidentDir
	MustName   []string `json:"must_name"`    // each in the output of at least one command
	MustNotSay []string `json:"must_not_say"` // in the output of any command

	// Kafka records what a real controller did with the cluster. Each field is optional.
	Kafka struct {
		Starts    *bool          // whether a new controller could start
		Failover  map[string]any // fields of kstate failover --json
		Elections map[string]any // by strategy, the "elections" of kstate elect preview --json
	} `json:"kafka_3_9_1"`
}

func TestIncidentsAreExplained(t *testing.T) {
	t.Chdir(incidentDir)
	files, err := filepath.Glob("*.expect.json")
	if err != nil || len(files) < 17 {
		t.Fatalf("got %d incidents and error %v, want at least 17", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(file, ".expect.json"), func(t *testing.T) {
			var in incident
			if err := json.Unmarshal(clitest.MustReadFile(t, file), &in); err != nil {
				t.Fatal(err)
			}

			output := normalizedOutputOf(t, in.Ask)
			for _, phrase := range in.MustName {
				checkContains(t, "the output", output, strings.ToLower(phrase))
			}
			for _, phrase := range in.MustNotSay {
				checkOmits(t, "the output", output, strings.ToLower(phrase))
			}
			comparePredictionsWithKafka(t, in)
		})
	}
}

// normalizedOutputOf runs commands and returns all their output, in lower case and without line breaks.
func normalizedOutputOf(t *testing.T, commands []string) string {
	var output string
	for _, command := range commands {
		got := runKstate(t, strings.TrimPrefix(command, "kstate "))
		output += got.stdout + got.stderr
	}
	return strings.ToLower(strings.Join(strings.Fields(output), " "))
}

// comparePredictionsWithKafka has kstate predict each result that the incident records for Kafka.
func comparePredictionsWithKafka(t *testing.T, in incident) {
	if in.Kafka.Failover != nil {
		got := runKstate(t, "failover --json --tree", in.For)
		checkSameAsKafka(got, in.Kafka.Failover)
	}
	if in.Kafka.Starts != nil {
		got := runKstate(t, "failover --json --tree", in.For)
		checkSameAsKafka(got, map[string]any{"starts": *in.Kafka.Starts})
	}
	for strategy, elections := range in.Kafka.Elections {
		got := runKstate(t, "elect preview --all --json", "--strategy", strategy, "--tree", in.For)
		checkSameAsKafka(got, map[string]any{"elections": elections})
	}
}

// checkSameAsKafka checks that a command's JSON output has the wanted fields. It may have others too.
func checkSameAsKafka(result commandResult, wantFields map[string]any) {
	var got any
	result.mustDecodeJSON(&got)
	if !matchesJSON(wantFields, got) {
		result.errorf("want the same result as Kafka: %v", wantFields)
	}
}
