package migrate

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check how Check combines the settings of several files and running brokers, and that its
// fixes work. hybridFile, controllerFile and kraftFile agree with each other, and threeFiles names
// them B, C and K (see config_helpers_test.go).

func TestCheckComparesFilesOfSameRole(t *testing.T) {
	t.Run("second broker allows everyone", func(t *testing.T) {
		allowEveryone := allowEveryoneSetting + "=true"
		report := reportOn(t, []Process{
			configFile("B1", hybridFile),
			configFile("B2", with(hybridFile, allowEveryone)),
			configFile("C", with(controllerFile, allowEveryone)),
		})
		texttest.CheckInOrder(t, reportText(t, report), "warning  B2 differs", "true there, and false in B1")
	})

	t.Run("second controller has no authorizer", func(t *testing.T) {
		report := reportOn(t, []Process{
			configFile("C1", controllerFile),
			configFile("C2", with(controllerFile, "node.id=3001", authorizerSetting+"=")),
		})
		texttest.CheckInOrder(t, reportText(t, report), "error    C2 has no authorizer")
	})
}

func TestCheckUsesSettingsOfRunningBroker(t *testing.T) {
	// A running broker doesn't reveal super.users.
	settings := with(withoutSetting(hybridFile, superUsersSetting), "num.partitions=4", "min.insync.replicas=2")
	running := Process{Name: "Broker 1", Settings: settings}

	t.Run("without a controller's file", func(t *testing.T) {
		text := reportText(t, reportOn(t, []Process{running}))
		texttest.CheckInOrder(t, text,
			"must have in their own file", "authorizer.class.name="+standardAuthorizer, "num.partitions=4",
			"Not checked: super.users")
		checkAbsent(t, text, "min.insync")
	})

	t.Run("with a controller's file", func(t *testing.T) {
		text := reportText(t, reportOn(t, []Process{running, configFile("C", controllerFile)}))
		texttest.CheckInOrder(t, text, "Set num.partitions=4", "Not checked: super.users")
		checkAbsent(t, text, "own file", "has super.users")
	})
}

// The migration copies dynamic configs, so the KRaft nodes' files needn't repeat them.
func TestCheckAcceptsClusterWideDynamicConfig(t *testing.T) {
	files := threeFiles(with(hybridFile, "unclean.leader.election.enable=true"), controllerFile, kraftFile)
	dynamicConfig := "/config/brokers/<default>" + configData(`"unclean.leader.election.enable":"true"`)

	if report := reportOn(t, files, dynamicConfig); len(report.Findings) > 0 {
		t.Errorf("findings = %q, want none:\n%s", findingNames(report), reportText(t, report))
	}
}

func TestCheckComparesFilesInDualWrite(t *testing.T) {
	textInDualWrite := func(t *testing.T, files []Process) string {
		snapshot := saslClusterWith(t, kraftController, copyDone)
		snapshot.Config.DualWrite = true
		return reportText(t, reportOnSnapshot(snapshot, files))
	}

	t.Run("files agree", func(t *testing.T) {
		text := textInDualWrite(t, threeFiles(hybridFile, controllerFile, kraftFile))
		texttest.CheckInOrder(t, text, "dual-write", "0 errors, 0 warnings")
		checkAbsent(t, text, "migrate back")
	})

	t.Run("controller would finalize and KRaft broker has no authorizer", func(t *testing.T) {
		controller := with(controllerFile, "zookeeper.metadata.migration.enable=false", "zookeeper.connect=")
		text := textInDualWrite(t, threeFiles(hybridFile, controller, with(kraftFile, "authorizer.class.name=")))
		texttest.CheckInOrder(t, text,
			"1 error, 1 warning", "K has no authorizer", "Fix: Set authorizer.class.name", "finalizes the migration")
	})
}

// Whatever values the files start with, following Check's advice leaves no findings, and gives the
// controller the values that the broker has.
func TestSuggestedFixesMakeFilesAgree(t *testing.T) {
	settings := carriedSettings[2:] // all but the authorizer and the super users
	random := rand.New(rand.NewPCG(63, 1))
	for range 100 {
		files := randomFiles(random, settings)

		// Fix twice, because one setting can make another relevant.
		for range 2 {
			for _, finding := range reportOn(t, files).Findings {
				applyFix(files, finding)
			}
		}

		if report := reportOn(t, files); len(report.Findings) > 0 {
			t.Fatalf("findings remain after fixing %v:\n%s", files, reportText(t, report))
		}
		broker := &files[0]
		controller := &files[1]
		for _, setting := range settings {
			if setting.readBy&kraftControllerNodes == 0 || !setting.prerequisiteIsMetBy(broker) {
				continue
			}
			got, _ := setting.valueIn(controller)
			want, _ := setting.valueIn(broker)
			if got != want {
				t.Fatalf("%s = %q on the controller, want the broker's %q", setting.name, got, want)
			}
		}
	}
}

// randomFiles returns B, C and K, each with random values for about a third of the settings.
func randomFiles(random *rand.Rand, settings []carriedSetting) []Process {
	valuesByType := map[valueType][]string{
		boolValue:   {"true", "false"},
		numberValue: {"2", "7"},
		textValue:   {"a.B", "c.D"},
		listValue:   {"RULE:x,DEFAULT"},
	}
	files := threeFiles(maps.Clone(hybridFile), maps.Clone(controllerFile), maps.Clone(kraftFile))
	for _, setting := range settings {
		values := valuesByType[setting.typ]
		for _, file := range files {
			if len(values) > 0 && random.IntN(3) == 0 {
				file.Settings[setting.name] = values[random.IntN(len(values))]
			}
		}
	}
	return files
}

// applyFix edits the file that the finding is about, as an operator would.
func applyFix(files []Process, finding Finding) {
	i := slices.IndexFunc(files, func(p Process) bool { return p.Name == finding.Subject })
	file := &files[i]
	if value, ok := strings.CutPrefix(finding.Fix, "Set "+finding.Setting+"="); ok {
		file.Settings[finding.Setting] = value
	} else {
		delete(file.Settings, finding.Setting)
	}
	file.Settings = with(file.Settings, finding.Lines...)
}
