package cli

import "testing"

func TestHintKeepsTypedFlags(t *testing.T) {
	wantByTyped := map[string]string{
		"delete topic orders --dry-run -z h:1": "mean kstate topics delete orders --dry-run --zookeeper h:1?",
		"drain 3 --dry-run=true --save=a.json": "mean kstate elect drain 3 --dry-run=true --save a.json?",
		"elect --balance --dry-run":            "mean kstate elect balance --dry-run?",
		"cancel reassign --dry-run":            "mean kstate reassign --cancel --dry-run?",
		"reassign drain 3 --dry-run":           "mean kstate elect drain 3 --dry-run?",
		"controller move h:1 --dry-run":        "kstate controller move --zookeeper h:1 --dry-run",

		// A change keeps even a flag that it lacks, and so fails. Other commands leave it out.
		"drain 3 --yes --dryrun":    "mean kstate elect drain 3 --yes --dryrun?",
		"get topics --dry-run -z h": "mean kstate topics list --zookeeper h?",
	}
	for typed, want := range wantByTyped {
		t.Run(typed, func(t *testing.T) {
			runKstate(t, typed).wantExit(exitUsage).wantInStderr(want)
		})
	}
}

func TestHintRepeatsNoSecret(t *testing.T) {
	for _, flag := range []string{
		"--zookeeper-digest me:hunter2", "--zookeeper-digest=me:hunter2", "--override ssl.key.password=hunter2",
		"--password hunter2", "--password=hunter2", "--bootstrap-server me:hunter2@h:1", "-z me:hunter2@h:1",
	} {
		got := runKstate(t, "drain 3 "+flag).wantExit(exitUsage)
		got.wantInStderr("mean kstate elect drain 3 --").wantNotInOutput("hunter2")
	}
}
