package migrate

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/internal/util/userfile"
)

// saved reads a file with these settings, after some lines that come first.
func saved(t *testing.T, first string, settings map[string]string) []Process {
	t.Helper()
	text := first + "\n"
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		text += name + "=" + settings[name] + "\n"
	}
	file, err := config.ParseProperties(userfile.Stream("", strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	found, err := file.Processes()
	if err != nil {
		t.Fatal(err)
	}
	list, err := ProcessesOf("F", found)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func lacking(settings map[string]string, name string) map[string]string {
	out := maps.Clone(settings)
	delete(out, name)
	return out
}

func TestAFileIsReadAsKafkaReadsIt(t *testing.T) {
	for _, c := range []struct {
		file          map[string]string
		dropped, line string
		outcome       Outcome
		want          string
	}{
		{hybridFile, flagSetting, "\ufeff" + flagSetting + "=true", Waits, "line 1 has a byte order mark"},
		{hybridFile, "", "\ufeff# a comment", GoesThrough, "goes through|not:|error"},
		{hybridFile, "broker.id", "", Waits, "missing: broker.id"},
		{hybridFile, "broker.id", "broker.id=-1", Waits, "line 1: broker.id is -1"},
		{hybridFile, "broker.id", "broker.id=1001", Waits, "Set broker.id.generation.enable=false"},
		{hybridFile, "broker.id", "log.dirs=${DATA}", Unknown, "lacks a setting that Kafka needs: broker.id"},
		{hybridFile, "", "node.id=2", Waits, "node.id is 2, and broker.id is 1"},
		{hybridFile, votersSetting, votersSetting + "=a:1,b:1", Waits, "not ID@HOST:PORT"},
		{hybridFile, votersSetting, quorumBootstrapSetting + "=a:1, [::1]:1", GoesThrough, "goes through|not:|error"},
		{hybridFile, "zookeeper.connect", "zookeeper.connect=a:1;b:1", Waits, "not HOST:PORT"},
		{hybridFile, "", "advertised.listeners=PLAINTEXT://a:1,SSL://a:2", Waits, "has SSL, which listeners lacks"},
		{hybridFile, "", "inter.broker.listener.name=CONTROLLER", Waits, "the broker has only PLAINTEXT"},
		{hybridFile, "", "advertised.listeners=PLAINTEXT://0.0.0.0:1", Waits, "has 0.0.0.0"},
		{hybridFile, "", `listener.name.a.plain.sasl.jaas.config=a.Module required password="hush"`, Waits, "line 1: listener.name.a.plain.sasl.jaas.config does not parse|not:|hush"},
		{hybridFile, "", "log.dirs=/a # fast disk", Waits, "log.dirs is"},
		{controllerFile, rolesSetting, "process.roles=Controller", Waits, `line 1: process.roles is "Controller"|not:|differs`},
		{controllerFile, "listeners", "", Waits, "missing: listeners"},
		{controllerFile, "listeners", "listeners=CONTROLLER://:1,PLAINTEXT://:2", Waits, "a controller may only have"},
		{controllerFile, controllerListenersSetting, controllerListenersSetting + "=controller", Waits, "and listeners has CONTROLLER"},
		{controllerFile, "", "control.plane.listener.name=PLAINTEXT", Waits, "KRaft has no control.plane"},
		{kraftFile, "node.id", "node.id=3000", Breaks, "lists as a controller"},
		{kraftFile, "", "listeners=PLAINTEXT://:1,CONTROLLER://:2", Breaks, "to which a broker only connects"},
	} {
		t.Run(c.dropped+" "+c.line, func(t *testing.T) {
			r := compared(t, false, saved(t, c.line, lacking(c.file, c.dropped)))
			if r.Outcome != c.outcome {
				t.Errorf("outcome %s, want %s", r.Outcome, c.outcome)
			}
			inOrder(t, reportText(t, r), c.want)
		})
	}
}

func TestABrokersLogGetsNoVerdict(t *testing.T) {
	_, err := ProcessesOf("F", []config.Process{{Values: hybridFile, Form: config.BrokersLog}})
	if err == nil || !strings.Contains(err.Error(), "KafkaConfig values") {
		t.Error(err)
	}
}
