package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/kafka/client"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
	"kstate/model"
)

func writeContexts(t *testing.T, contexts string) (path string) {
	path = clitest.OwnContexts(t)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(`{"version": 1, "contexts": {`+contexts+`}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// flagsAfterDefaults is what a command line comes to in an environment, or the error. Nothing connects.
func flagsAfterDefaults(t *testing.T, line string) (flags, said string) {
	words := strings.Fields(line)
	for ; strings.Contains(words[0], "="); words = words[1:] {
		name, value, _ := strings.Cut(words[0], "=")
		t.Setenv("KSTATE_"+name, value)
	}
	root := commands()
	c, rest, err := root.Find(normalizeArgs(root, words[1:]))
	if err == nil {
		err = c.ParseFlags(rest)
	}
	if err != nil {
		t.Fatal(err)
	}
	inv, stderr := newInvocation(c, nil), &strings.Builder{}
	inv.console.err = stderr
	if err := inv.addDefaults(); err != nil {
		return "refused", err.Error()
	}
	got := []string{commandName(c)}
	for _, name := range []string{"zookeeper", "fork", "bootstrap-server", "read-rate", "zookeeper-tls"} {
		if inv.has(name) {
			got = append(got, name+"="+inv.text(name))
		}
	}
	if inv.savedContext.name != "" {
		got = append(got, "in "+inv.savedContext.name+"/"+inv.savedContext.clusterID)
	}
	if inv.readOnly() {
		got = append(got, "read-only")
	}
	return strings.Join(got, " "), stderr.String()
}

func TestConnectionFlagPrecedence(t *testing.T) {
	path := writeContexts(t, `
		"prod": {"cluster_id": "P", "read_only": true, "flags": {"zookeeper": "p1,p2", "bootstrap-server": "pb:1", "read-rate": 1}},
		"tls": {"flags": {"zookeeper": "t", "zookeeper-tls": true}},
		"typo": {"flags": {"zookeeper": "t", "yes": true}},
		"secret": {"flags": {"zookeeper": "t", "zookeeper-digest": "u:hush"}}`)
	properties := filepath.Join(filepath.Dir(path), "server.properties")
	if err := os.WriteFile(properties, []byte("zookeeper.connect=e:2181\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const prod = "zookeeper=p1,p2 bootstrap-server=pb:1 read-rate=1 in prod/P read-only"
	for _, c := range []struct{ line, want, said string }{
		{"ZOOKEEPER=e READ_RATE=2 ZOOKEEPER_TLS=1 kstate state", "state zookeeper=e read-rate=2 zookeeper-tls=true", ""},
		{"ZOOKEEPER=e READ_RATE=2 kstate state --read-rate 3", "state zookeeper=e read-rate=3", ""},
		{"kstate state --context prod", "state " + prod, ""},
		{"kstate --context prod state", "state " + prod, ""},
		{"kstate --context=prod --ascii", "observe " + prod, ""},
		{"CONTEXT=prod kstate state", "state " + prod, ""},
		{"CONTEXT=tls kstate state --context prod", "state " + prod, ""},
		{"CONTEXT=prod kstate state --context none", "state", ""},
		{"CONTEXT=tls READ_RATE=2 ZOOKEEPER_TLS=false kstate state", "state zookeeper=t read-rate=2 in tls/", ""},

		// Two clusters are named.
		{"ZOOKEEPER=e BOOTSTRAP_SERVER=eb:1 READ_RATE=2 kstate state --zookeeper f", "state zookeeper=f read-rate=2", ""},
		{"ZOOKEEPER=e BOOTSTRAP_SERVER=eb:1 kstate state --zookeeper e:2181", "state zookeeper=e:2181 bootstrap-server=eb:1", ""},
		{"ZOOKEEPER=e READ_RATE=2 kstate state --context prod", "state " + prod, "KSTATE_ZOOKEEPER differs from context prod"},
		{"BOOTSTRAP_SERVER=eb:1 kstate state --context prod", "state " + prod, "KSTATE_BOOTSTRAP_SERVER differs"},
		{"ZOOKEEPER=e CONTEXT=prod kstate state", "refused", "KSTATE_CONTEXT and KSTATE_ZOOKEEPER have different addresses"},
		{"CONTEXT=prod kstate state --zookeeper f", "state zookeeper=f read-only", "context prod from KSTATE_CONTEXT is not used"},
		{"CONTEXT=prod kstate state --zookeeper p2:2181,p1", "state " + strings.Replace(prod, "p1,p2", "p2:2181,p1", 1), ""},
		{"kstate state --context prod --zookeeper p3", "state " + strings.Replace(prod, "p1,p2", "p3", 1), ""},
		{"kstate state --context tls --zookeeper f", "refused", "does not know its cluster's id"},
		{"ZOOKEEPER=f kstate state --properties " + properties, "refused", "and KSTATE_ZOOKEEPER have different addresses"},
		{"CONTEXT=prod kstate state --properties " + properties, "refused", "and context prod have different addresses"},
		{"ZOOKEEPER=f kstate control --override zookeeper.connect=e", "refused", "and KSTATE_ZOOKEEPER have different addresses"},
		{"PROPERTIES=" + properties + " kstate state", "state zookeeper=e:2181", ""},
		{"ZOOKEEPER=e kstate state --properties " + properties, "state zookeeper=e", ""},
		{"kstate state --context prod --properties " + properties, "refused", "If they are the same cluster, add --zookeeper p1,p2"},
		{"kstate state --context prod --zookeeper p1,p2 --properties " + properties, "state " + prod, ""},
		{"CONTEXT=prod PROPERTIES=" + properties + " kstate state", "refused", "and context prod have different addresses"},
		{"ZOOKEEPER=f PROPERTIES=" + properties + " kstate state", "refused", "and KSTATE_ZOOKEEPER have different addresses"},
		{"ZOOKEEPER=e,f PROPERTIES=" + properties + " kstate state", "state zookeeper=e,f", ""},
		{"ZOOKEEPER=e/other PROPERTIES=" + properties + " kstate state", "refused", "different addresses"},
		{"PROPERTIES=" + properties + " kstate state --zookeeper f", "state zookeeper=f", "KSTATE_PROPERTIES are used at f, although"},
		{"kstate state --zookeeper f --properties " + properties, "state zookeeper=f", ""},

		// Files and the lab.
		{"ZOOKEEPER=e CONTEXT=missing kstate state --tree a", "state", ""},
		{"ZOOKEEPER=e kstate state --zookeeper-data a", "state", ""},
		{"ZOOKEEPER=e kstate bundle --journal a", "bundle", ""},
		{"kstate state --tree a --context prod", "refused", "pass only one of"},
		{"ZOOKEEPER=e CONTEXT=missing READ_RATE=x kstate", "lab", ""},
		{"ZOOKEEPER=e kstate lab --context none", "lab", ""},
		{"READ_RATE=2 kstate lab --fork f", "lab fork=f read-rate=2", ""},
		{"kstate lab --context prod", "lab fork=p1,p2 read-rate=1 in prod/P read-only", ""},

		{"READ_ONLY=true kstate state --zookeeper f --context none", "state zookeeper=f read-only", ""},
		{"READ_ONLY=true ZOOKEEPER=e kstate state --context tls", "state zookeeper=t zookeeper-tls=true in tls/ read-only", "KSTATE_ZOOKEEPER differs"},
		{"READ_ONLY=false kstate state --context prod", "state " + prod, ""},
		{"READ_ONLY=yes kstate state", "refused", "KSTATE_READ_ONLY must be true or false"},
		{"ZOOKEPER=e kstate state", "state", "KSTATE_ZOOKEPER has no effect; did you mean KSTATE_ZOOKEEPER?"},
		{"ZOOKEEPER_CONNECT=e kstate state", "state", "did you mean KSTATE_ZOOKEEPER?"},
		{"READONLY=true kstate state", "state", "did you mean KSTATE_READ_ONLY?"},
		{"DRY_RUN=true kstate topics create", "topics create", "pass --dry-run on the command line"},
		{"REAL=1 SWEEP=1 REQUIRE_KAFKA=1 CASES=1 COST_PROFILE=1 DIFF_SEED=1 SIM_HASH=1 TEST_AS_COMMAND=1 SCREEN_CHILD=1 kstate admin", "admin", ""},

		{"READ_RATE=x kstate state", "refused", "KSTATE_READ_RATE: --read-rate x: must be a whole number"},
		{"ZOOKEEPER_TLS=on kstate state", "refused", "KSTATE_ZOOKEEPER_TLS: --zookeeper-tls must be true or false"},
		{"CONTEXT=prd kstate state", "refused", `KSTATE_CONTEXT: there is no context "prd"; choose one of prod, secret, tls, typo`},
		{"kstate state --context typo", "refused", `context typo: "yes" is not a connection flag`},
		{"kstate state --context secret", "refused", "contexts don't store passwords"},
	} {
		t.Run("", func(t *testing.T) {
			got, said := flagsAfterDefaults(t, c.line)
			if got != c.want || !strings.Contains(said, c.said) || (said == "") != (c.said == "") || strings.Contains(said, "hush") {
				t.Errorf("%s:\n got %s; %s\nwant %s; %s", c.line, got, said, c.want, c.said)
			}
		})
	}
	if o := clitest.Kstate(t, "context"); o.Code != exitError || strings.Count(o.Out, "not valid") != 2 || strings.Contains(o.Out+o.Err, "hush") {
		t.Errorf("%+v", o)
	}
}

func TestContextStoresPathsButNoPasswords(t *testing.T) {
	path, dir := clitest.OwnContexts(t), t.TempDir()
	const relative = "login"
	login := filepath.Join(dir, relative)
	t.Chdir(dir)
	if err := os.WriteFile(login, []byte("u:hush\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const save = "context save a --offline "
	for line, want := range map[string]string{
		save + "--zookeeper z --zookeeper-digest u:hush":     "don't store passwords",
		save + "--zookeeper u:hush@z":                        "don't store passwords",
		save + "--zookeeper z --bootstrap-server u:hush@b:1": "don't store passwords",
		save + "--zookeeper z --command-config -":            "not standard input",
		save + "--zookeeper z --zookeeper-tls-ca gone":       system.NoSuchFile,
		save:                              "which cluster?",
		"context save none --zookeeper z": "cannot be called none",
		"context delete a":                `there is no context "a"`,
	} {
		if o := clitest.Kstate(t, strings.Fields(line)...); o.Code == exitOK || !strings.Contains(o.Err, want) || strings.Contains(o.Err, "hush") {
			t.Errorf("%s: %+v", line, o)
		}
	}
	clitest.Kstate(t, "context").Check(t, exitOK, "There are no contexts", "")
	clitest.Kstate(t, strings.Fields(save+"--zookeeper z --read-only --zookeeper-digest @"+relative)...).Check(t, exitOK, path, "")
	clitest.Kstate(t, strings.Fields(save+"--zookeeper y")...).Check(t, exitError, "", "add --replace")
	clitest.Kstate(t, "context", "show", "a").Check(t, exitOK, "@"+login, "")
	t.Run("what the environment has", func(t *testing.T) {
		t.Setenv("KSTATE_READ_RATE", "5")
		t.Setenv("KAFKA_OPTS", clitest.JaasOption+clitest.PEMFile(t, "KafkaClient { a.B required; };"))
		o := clitest.Kstate(t, strings.Fields(save+"--zookeeper z --replace")...)
		for _, want := range []string{"KSTATE_READ_RATE is not saved", "the JAAS file in KAFKA_OPTS is not saved", "stays read-only", "does not know its cluster's id"} {
			o.Check(t, exitOK, "Saved", want)
		}
	})
	if saved := string(clitest.Contents(t, path)); strings.Contains(saved, "hush") || !strings.Contains(saved, `"read_only": true`) {
		t.Error(saved)
	}
	clitest.Kstate(t, "__complete", "state", "--context", "").Check(t, exitOK, "a\n", "")
	clitest.Kstate(t, "context", "delete", "a").Check(t, exitOK, "Deleted context", "")
	clitest.Kstate(t, "context", "list").Check(t, exitOK, "There are no contexts", "")
}

func TestContextWarnsIfAddressInPropertiesChanges(t *testing.T) {
	clitest.OwnContexts(t)
	properties := clitest.PEMFile(t, "zookeeper.connect=e\n")
	clitest.Kstate(t, "context", "save", "file", "--offline", "--properties", properties).Check(t, exitOK, "Saved", "")
	clitest.Kstate(t, "context", "save", "tunnel", "--offline", "--properties", properties, "--zookeeper", "t").Check(t, exitOK, "Saved", "")
	if got, said := flagsAfterDefaults(t, "kstate state --context tunnel --properties "+properties); got == "refused" {
		t.Errorf("the file that the context was saved with: %s", said)
	}
	for _, connect := range []string{"e", "moved"} {
		if err := os.WriteFile(properties, []byte("zookeeper.connect="+connect), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"file", "tunnel"} {
			if got, said := flagsAfterDefaults(t, "kstate state --context "+name); got == "refused" || strings.Contains(said, "If the cluster has moved") != (connect == "moved") {
				t.Errorf("context %s, and %s in the file: %s; %s", name, connect, got, said)
			}
		}
	}
}

// The refusal in words is a courtesy. What counts is that the connections can't write.
func TestReadOnlyContextMakesConnectionsReadOnly(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	broker, _ := d.Cluster().Cluster().Broker(1).Address()
	inv := newInvocation(adminCommand(), nil)
	inv.flagValues["zookeeper"], inv.flagValues["bootstrap-server"] = []string{"z"}, []string{fmt.Sprintf("%s:%d", broker.Host, broker.Port)}
	inv.useContext(contextInUse{name: "prod", clusterID: "P", readOnly: true})
	if opt, err := zookeeperOptions(inv); err != nil || !opt.ReadOnly || opt.ClusterID != "P" {
		t.Errorf("%+v, %v", opt, err)
	}
	brokers, err := newBrokerClient(inv)
	if err != nil {
		t.Fatal(err)
	}
	defer brokers.Close()
	_, err = brokers.ElectLeaders(t.Context(), model.PreferredElection, []model.TopicPartition{model.TP("orders", 0)}, clitest.Timeout)
	if _, stopped := errors.AsType[*client.ReadOnlyError](err); !stopped {
		t.Errorf("the election was not stopped: %v", err)
	}
}
