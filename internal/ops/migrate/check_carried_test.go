package migrate

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// The files of a cluster with ACLs, which agree.
var (
	common = with(map[string]string{}, "controller.quorum.voters=3000@a:1,3001@b:1,3002@c:1", "controller.listener.names=CONTROLLER",
		protocolMapSetting+"=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
		"super.users=User:kafka;User:ops", "authorizer.class.name="+standardAuthorizer)
)

// compared checks processes on the healthy cluster with some changes.
func compared(t *testing.T, dualWrite bool, list []Process, changes ...string) *Report {
	t.Helper()
	const withLogin = `/brokers/ids/1 {"version":4,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"],` +
		`"listener_security_protocol_map":{"PLAINTEXT":"SASL_PLAINTEXT"}}`
	f, err := state.ReadSnapshot(bytes.NewReader(changed(t, append([]string{withLogin}, changes...)...)))
	if err != nil {
		t.Fatal(err)
	}
	f.Config.DualWrite = dualWrite
	r := Check(f, Inputs{Processes: list})
	r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Kind == "kraft-broker-for-later" })
	return r
}

func fileOf(name string, settings map[string]string) Process {
	return Process{Name: name, Settings: settings, FromFile: true}
}

func files(broker, controller, kraftBroker map[string]string) []Process {
	return []Process{fileOf("B", broker), fileOf("C", controller), fileOf("K", kraftBroker)}
}

func TestFilesAreCompared(t *testing.T) {
	const mappingRules = "ssl.principal.mapping.rules"
	commas := []string{"super.users=User:kafka, User:ops"}
	sameRules := []string{mappingRules + "=RULE:^CN=(.*),OU=a$/$1/,DEFAULT"}
	secured := []string{protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_SSL", "ssl.keystore.location=k"}
	for name, c := range map[string]struct {
		broker, controller, kraft []string
		outcome                   Outcome
		want                      string
	}{
		"all agree": {nil, nil, nil, GoesThrough, "goes through|not:|error|warning|note"},
		"other spellings": {[]string{"num.partitions=1", "delete.topic.enable=FALSE", "log.retention.hours=168"},
			[]string{"delete.topic.enable=false ", "super.users=User:ops; User:kafka;", "default.replication.factor=01"}, nil, GoesThrough, "goes through|not:|error|warning|note"},
		"defaults for topics": {[]string{"default.replication.factor=3", "auto.create.topics.enable=false"}, nil, []string{"auto.create.topics.enable=false"}, GoesThrough,
			"change how the cluster behaves|warning  C differs|is 1 there, and 3 on the brokers|Fix: Set default.replication.factor=3|not:|K differs"},
		"a broker creates topics":       {[]string{"num.partitions=4"}, []string{"num.partitions=4"}, nil, GoesThrough, "K differs|Set num.partitions=4|not:|C differs"},
		"a lax controller":              {nil, []string{"authorizer.class.name="}, nil, LosesACLs, "error    C has no authorizer|delete every topic|=" + standardAuthorizer},
		"a lax broker":                  {nil, nil, []string{"authorizer.class.name="}, LosesACLs, "error    K has no authorizer|write every topic"},
		"the old authorizer":            {nil, nil, []string{"authorizer.class.name=" + zooKeeperAuthorizers[0]}, Breaks, "error    K has the authorizer of the other mode|=" + standardAuthorizer},
		"the new authorizer too early":  {[]string{"authorizer.class.name=" + standardAuthorizer}, nil, nil, Waits, "error    B has the authorizer of the other mode|=" + zooKeeperAuthorizers[0]},
		"a first authorizer":            {[]string{"authorizer.class.name="}, nil, nil, GoesThrough, "C differs|Remove authorizer.class.name|not:|error"},
		"no super users":                {nil, []string{"super.users="}, nil, Waits, "error    C lacks the super.users|Set super.users=User:kafka;User:ops|not:|warning"},
		"nobody has super users":        {[]string{"super.users="}, []string{"super.users="}, []string{"super.users="}, Waits, "C lacks the super.users|not:|K lacks"},
		"a broker without super users":  {nil, nil, []string{"super.users="}, Breaks, "error    K lacks the super.users"},
		"other super users":             {nil, []string{"super.users=User:kafka;User:c"}, nil, GoesThrough, "lacks User:ops|Set super.users=User:c;User:kafka;User:ops|B gives neither|User:c"},
		"commas in every file":          {commas, commas, commas, Waits, "error    C lacks the super.users|commas between|semicolons|not:|Set super.users="},
		"commas between other users":    {nil, []string{"super.users=User:kafka;User:ops;User:a,User:b"}, nil, GoesThrough, "warning  C has commas|not:|error"},
		"commas in a certificate":       {nil, []string{"super.users=User:kafka;User:ops;User:CN=a,OU=b"}, nil, GoesThrough, "User:CN=a,OU=b|not:|commas"},
		"open by default":               {nil, []string{"allow.everyone.if.no.acl.found=True"}, nil, LosesACLs, "error    C has allow.everyone"},
		"closed by default":             {[]string{"allow.everyone.if.no.acl.found=true"}, nil, nil, GoesThrough, "C differs|K differs|Set allow.everyone.if.no.acl.found=true"},
		"an interval that nobody needs": {[]string{rebalanceSetting + "=false", "leader.imbalance.check.interval.seconds=5"}, []string{rebalanceSetting + "=false"}, nil, GoesThrough, "goes through|not:|warning"},
		"another secret":                {[]string{"delegation.token.master.key=hush"}, []string{tokenKeySetting + "=psst"}, []string{tokenKeySetting + "=hush"}, GoesThrough, "is not that of the brokers|not:|hush|psst|K differs"},
		"quotes":                        {nil, []string{`delete.topic.enable="true"`}, nil, Waits, `error    C has settings|Remove the quotes`},
		"no boolean":                    {nil, []string{"delete.topic.enable=no"}, nil, Waits, `error    C has settings|delete.topic.enable is "no", not true or false|not:|C differs`},
		"a comment behind a number":     {[]string{"num.partitions=1 # same"}, nil, nil, Waits, "error    B has settings|not a number|not:|Set num.partitions"},
		"a misspelled authorizer":       {nil, []string{"authorizer.class.name=org.apache.kafka.StandardAuthorizer"}, nil, Waits, "error    C has settings|Kafka has no class|=" + standardAuthorizer},
		"a vendor's authorizer":         {nil, []string{"authorizer.class.name=com.example.Authorizer"}, nil, GoesThrough, "warning  C has an authorizer that is not Kafka's own"},
		"a user without a type":         {nil, []string{"super.users=User:kafka;User:ops;admin"}, nil, Waits, "error    C has settings|not names such as User:kafka"},
		"spaces between rules":          {[]string{mappingRules + "=RULE:^CN=(.*),OU=a$/$1/, DEFAULT"}, sameRules, sameRules, GoesThrough, "goes through|not:|warning"},
		"rules of one listener": {[]string{"listener.name.plaintext." + sameRules[0]}, nil, []string{"listeners=PLAINTEXT://:1"}, GoesThrough,
			"K differs|Set listener.name.plaintext." + mappingRules + "|not:|C differs"},
		"the same, for all listeners": {[]string{"listeners=PLAINTEXT://:1", "listener.name.plaintext." + sameRules[0]}, nil, []string{"listeners=PLAINTEXT://:1", "listener.name.plaintext." + sameRules[0]},
			GoesThrough, "goes through|not:|warning"},
		"another protocol": {nil, secured, secured, Waits, "error    B has settings|CONTROLLER is SASL_PLAINTEXT there, and SASL_SSL in C|not:|K has"},
		"a login":          {secured, secured, secured, GoesThrough, "Not checked: whether the KRaft controllers and the brokers accept|not:|error"},
		"a placeholder":    {nil, []string{"num.partitions=${N}"}, nil, GoesThrough, "Not checked: num.partitions in C|not:|warning"},
	} {
		t.Run(name, func(t *testing.T) {
			r := compared(t, false, files(with(hybridFile, c.broker...), with(controllerFile, c.controller...), with(kraftFile, c.kraft...)))
			if r.Outcome != c.outcome {
				t.Errorf("outcome %s, want %s", r.Outcome, c.outcome)
			}
			inOrder(t, reportText(t, r), c.want)
		})
	}
}

func TestALaxFileIsFoundAmongItsLikes(t *testing.T) {
	open := allowEveryoneSetting + "=true"
	for want, list := range map[string][]Process{
		"warning  B2 differs|true there, and false in B1": {fileOf("B1", hybridFile), fileOf("B2", with(hybridFile, open)), fileOf("C", with(controllerFile, open))},
		"error    C2 has no authorizer":                   {fileOf("C1", controllerFile), fileOf("C2", with(controllerFile, "node.id=3001", authorizerSetting+"="))},
	} {
		inOrder(t, reportText(t, compared(t, false, list)), want)
	}
}

// Whatever the brokers have, files that get the lines which kstate prints end without a finding.
func TestTheFixesMakeTheFilesAgree(t *testing.T) {
	random := rand.New(rand.NewPCG(63, 1))
	for range 100 {
		list := files(with(hybridFile), with(controllerFile), with(kraftFile))
		for _, s := range carriedSettings[2:] {
			values := map[valueType][]string{boolValue: {"true", "false"}, numberValue: {"2", "7"}, textValue: {"a.B", "c.D"}, listValue: {"RULE:x,DEFAULT"}}[s.typ]
			for _, p := range list {
				if len(values) > 0 && random.IntN(3) == 0 {
					p.Settings[s.name] = values[random.IntN(len(values))]
				}
			}
		}
		for range 2 { // one setting can make another matter
			for _, f := range compared(t, false, list).Findings {
				file := list[strings.Index("BCK", f.Subject)].Settings
				if value, ok := strings.CutPrefix(f.Fix, "Set "+f.Setting+"="); ok {
					file[f.Setting] = value
				} else {
					delete(file, f.Setting)
				}
				maps.Copy(file, with(file, f.Lines...))
			}
		}
		if r := compared(t, false, list); len(r.Findings) > 0 {
			t.Fatalf("%v\n%s", list, reportText(t, r))
		}
		for _, s := range carriedSettings[2:] {
			today, _ := s.valueIn(&list[0])
			if then, _ := s.valueIn(&list[1]); s.readers&byControllers != 0 && s.isEnabledIn(&list[0]) && then != today {
				t.Fatalf("%s is %q on the controller, and %q on the broker", s.name, then, today)
			}
		}
	}
}

func TestRunningBrokersServeAsTheirFile(t *testing.T) {
	running := Process{Name: "Broker 1", Settings: with(hybridFile, "num.partitions=4", "min.insync.replicas=2")}
	delete(running.Settings, superUsersSetting)
	inOrder(t, reportText(t, compared(t, false, []Process{running})),
		"must have in their own file|authorizer.class.name="+standardAuthorizer+"|num.partitions=4|Not checked: super.users|not:|min.insync")
	inOrder(t, reportText(t, compared(t, false, []Process{running, fileOf("C", controllerFile)})),
		"Set num.partitions=4|Not checked: super.users|not:|own file|has super.users")
}

func TestAValueForTheWholeClusterIsCopied(t *testing.T) {
	list := files(with(hybridFile, "unclean.leader.election.enable=true"), controllerFile, kraftFile)
	if r := compared(t, false, list, "/config/brokers/<default>"+configData(`"unclean.leader.election.enable":"true"`)); len(r.Findings) > 0 {
		t.Error(reportText(t, r))
	}
}

func TestFilesAreComparedInDualWrite(t *testing.T) {
	inOrder(t, reportText(t, compared(t, true, files(hybridFile, controllerFile, kraftFile), kraft, wrote)), "dual-write|0 errors, 0 warnings|not:|migrate back")
	last := with(controllerFile, "zookeeper.metadata.migration.enable=false", "zookeeper.connect=")
	list := files(hybridFile, last, with(kraftFile, "authorizer.class.name="))
	inOrder(t, reportText(t, compared(t, true, list, kraft, wrote)), "1 error, 1 warning|K has no authorizer|Fix: Set authorizer.class.name|finalizes the migration")
}
