package ui

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// This file sorts the commands into those that give the controller work, and those that don't.
// TestYResumesOnlyIdleLabAfterStepping tries each of the former.

// commandsWithWork has one command of each type that gives the lab's controller work.
var commandsWithWork = []model.Command{
	model.CreateTopic{}, model.AddPartitions{}, model.DeleteTopic{}, model.Reassign{},
	model.RunElection{}, model.MoveLeaders{},

	model.StartBroker{}, model.KillBroker{}, model.ShutDownBroker{}, model.RestartBroker{},
	model.ExpireSession{}, model.CutBroker{}, model.HealBroker{}, model.SetBehavior{},
	model.FailLogDir{}, model.RepairLogDirs{}, model.FillDisk{},

	model.WriteZnode{}, model.ChangeSetting{}, model.ForceMove{}, model.Produce{}, model.ReleaseAnswers{},
	model.MoveController{}, model.RestartController{}, model.RivalTakesOver{}, model.RivalLeaves{},
	model.Sequence{Commands: []model.Command{model.ClearFault{}, model.MoveLeaders{}}},
}

// commandsWithoutWork names the other types. By line, they inspect the cluster, control stepping, prepare
// or end work, and exist only on real clusters.
var commandsWithoutWork = strings.Fields(`
	Inspect Explain AskBrokers PreviewElection PreviewLeaders PreviewStep PreviewDrop Travel LookAt Rehearse
	Pause Continue KeepPaused StepBy RunUntil ChangePace SetPace SetBreakpoint
	InjectFault ClearFault ResetLab DropStep StopBatches
	Consent Withdraw TakeOver CancelDeletion`)

// A new type of command must join one of the two lists, or that test could miss it.
func TestEveryCommandIsListedWithOrWithoutWork(t *testing.T) {
	listed := slices.Clone(commandsWithoutWork)
	for _, cmd := range commandsWithWork {
		listed = append(listed, commandTypeName(cmd))
	}
	slices.Sort(listed)

	if want := declaredCommandTypes(t); !slices.Equal(listed, want) {
		t.Errorf("the lists have\n%v\nwant the types in package model:\n%v", listed, want)
	}
}

// declaredCommandTypes returns the sorted names of the types that implement model.Command.
func declaredCommandTypes(t *testing.T) []string {
	markerMethod := regexp.MustCompile(`(?m)^func \((\w+)\) command\(\)`)
	files, _ := filepath.Glob("../model/*.go")

	var names []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range markerMethod.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	slices.Sort(names)
	return names
}
