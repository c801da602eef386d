package cli

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// testdata/answers holds the clusters and logs of operators' incidents. Beside each is a NAME.expect.json
// file with the commands that an operator would run, and what their output must and must not contain.

const incidentDir = "testdata/answers"

// An incident is the contents of a NAME.expect.json file.
type incident struct {
	Commands       []string `json:"ask"`          // such as "kstate why topic a --tree NAME.json"
	MustContain    []string `json:"must_name"`    // each in the output of at least one command
	MustNotContain []string `json:"must_not_say"` // in the output of any command

	// Kafka records what a real controller did on the tree in TreeFile. Its fields are optional.
	TreeFile string `json:"for"`
	Kafka    struct {
		Starts    any
		Failover  any
		Elections map[string]any
	} `json:"kafka_3_9_1"`
}

func TestIncidentsAreExplained(t *testing.T) {
	files, err := filepath.Glob(incidentDir + "/*.expect.json")
	if err != nil || len(files) < 17 {
		t.Fatalf("got %d incidents and error %v, want at least 17", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".expect.json"), func(t *testing.T) {
			var want incident
			if err := json.Unmarshal(clitest.MustReadFile(t, file), &want); err != nil {
				t.Fatal(err)
			}
			checkIncidentOutput(t, want)
			checkIncidentPredictions(t, want)
		})
	}
}

// checkIncidentOutput runs the incident's commands and looks for its phrases, ignoring case and wrapping.
func checkIncidentOutput(t *testing.T, want incident) {
	var output string
	for _, command := range want.Commands {
		got := clitest.Kstate(t, incidentArgs(command)...)
		output += got.Out + got.Err
	}
	output = strings.ToLower(strings.Join(strings.Fields(output), " "))

	for _, phrase := range want.MustContain {
		checkContains(t, "the output", output, strings.ToLower(phrase))
	}
	for _, phrase := range want.MustNotContain {
		checkOmits(t, "the output", output, strings.ToLower(phrase))
	}
}

// incidentArgs returns the arguments of an incident's command, with incidentDir before each file name.
func incidentArgs(command string) []string {
	fileFlags := []string{"--tree", "--properties", "--from-state-change-log"}
	args := strings.Fields(command)[1:] // without "kstate"
	for i := 1; i < len(args); i++ {
		isReplayedLog := args[0] == "replay" && strings.Contains(args[i], ".log")
		if isReplayedLog || slices.Contains(fileFlags, args[i-1]) {
			args[i] = filepath.Join(incidentDir, args[i])
		}
	}
	return args
}

// checkIncidentPredictions compares kstate's predictions with what Kafka's own controller did.
func checkIncidentPredictions(t *testing.T, want incident) {
	check := func(line string, wantJSON any) {
		result := runKstate(t, line+" --json --tree", filepath.Join(incidentDir, want.TreeFile))
		var got any
		result.mustDecodeJSON(&got)
		if !matchesJSON(wantJSON, got) {
			result.errorf("want the same result as Kafka: %v", wantJSON)
		}
	}

	if want.Kafka.Failover != nil {
		check("failover", want.Kafka.Failover)
	}
	if want.Kafka.Starts != nil {
		check("failover", map[string]any{"starts": want.Kafka.Starts})
	}
	for strategy, elections := range want.Kafka.Elections {
		check("elect preview --all --strategy "+strategy, map[string]any{"elections": elections})
	}
}
