package migrate

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A Finding is a problem or notable fact that affects a migration. The kinds are listed in
// docs/migration-findings.md.
type Finding struct {
	Kind     string   `json:"kind"`
	Subject  string   `json:"subject"` // a topic, partition (orders-0), broker ID or path below the chroot
	Severity Severity `json:"severity"`
	Text     string   `json:"text"`              // what was found
	Then     string   `json:"then"`              // the effect on the migration
	First    string   `json:"first,omitempty"`   // what to do before migrating
	Setting  string   `json:"setting,omitempty"` // the affected setting
	Lines    []string `json:"lines,omitempty"`   // name=value lines that a config file needs

	stage stage
	rule  *rule
}

// A Report predicts the result of starting a migration now with a new KRaft quorum.
type Report struct {
	Outcome     Outcome   `json:"outcome"`
	Begun       bool      `json:"begun,omitempty"`      // a KRaft controller has taken over, so a migration is running or finished
	DualWrite   bool      `json:"dual_write,omitempty"` // the migration is in dual-write mode, so only the settings were checked
	Finalized   bool      `json:"finalized,omitempty"`  // the KRaft controllers report it finalized, so nothing was checked
	Findings    []Finding `json:"findings"`             // worst first
	Controllers []int32   `json:"controller_ids"`       // unused IDs for the KRaft controllers
	NotChecked  []string  `json:"not_checked"`          // what kstate couldn't check, and how to enable those checks

	uncheckedLogins string // the NotChecked entry shown next to the verdict, if any
	hasFiles        bool   // config files were given, so NotChecked includes kafkasOwnCheck
}

// A checker collects the findings for Check.
type checker struct {
	snapshot            *state.Snapshot
	cluster             *state.Cluster
	view                *model.View
	audit               *rules.Checker // finds problems that exist even without a migration
	findings            []Finding
	deleting            map[string]bool // topics that are marked for deletion
	orphans             map[string]bool // topics for which only a config exists
	registered          map[int32]bool  // all registered brokers, including unreadable registrations
	takenIDs            map[int32]bool  // IDs that a KRaft controller can't use
	addedOnce           map[string]bool // findings already reported (see the once method)
	begun               bool            // see Report.Begun
	dualWrite           bool            // see Report.DualWrite
	needsZooKeeperLogin bool            // the controllers will need a ZooKeeper login
	hasSecuredLink      bool            // the nodes need logins or certificates to connect to each other
	unchecked           []string        // settings that could not be compared, and why
}

// Check predicts the outcome of a migration from snapshot f, which must include all znodes. The
// Inputs supply any additional information and may be empty.
func Check(f *state.Snapshot, also Inputs) *Report {
	f = f.With(also.brokerSettings())
	if f.Config.Settings.Listener() == "" {
		f = f.With(also.controllersListener())
	}
	s := state.ClusterOf(f)
	c := &checker{snapshot: f, cluster: s, view: s.View(), audit: rules.OfCluster(s),
		deleting: map[string]bool{}, orphans: map[string]bool{}, registered: map[int32]bool{}, takenIDs: map[int32]bool{}, addedOnce: map[string]bool{}}
	c.begun = c.hasMigrationBegun()
	c.dualWrite = c.begun && s.Config().DualWrite
	for t := range s.Topics() {
		c.deleting[t.Name] = t.Deleting
	}
	c.addAuditFindings()
	c.checkTakeover()
	c.checkRegistrations()
	c.checkTopics(also.TopicIDs)
	c.checkOtherZnodes()
	for _, name := range also.Identities {
		c.addOnce("secured-znodes", name)
	}
	if c.dualWrite { // the znodes have been copied, so nothing in them is in the way
		c.findings = nil
	}
	c.checkProcesses(also.processesWithOverrides())
	if _, given := also.Overrides.Lookup(config.Protocol); given && !slices.ContainsFunc(also.Processes, func(p Process) bool { return p.isZooKeeperBroker() }) {
		c.checkProtocolVersion(&Process{Name: "--override", Settings: also.Overrides.Texts()})
	}
	c.warnBeforeElections()
	r := &Report{Begun: c.begun, DualWrite: c.dualWrite, Findings: c.findings, Controllers: c.freeIDs(), NotChecked: c.unchecked}
	if r.uncheckedLogins = c.uncheckedLogins(); r.uncheckedLogins != "" {
		r.NotChecked = append(r.NotChecked, r.uncheckedLogins)
	}
	r.hasFiles = slices.ContainsFunc(also.Processes, func(p Process) bool { return p.FromFile })
	if r.hasFiles {
		r.NotChecked = append(r.NotChecked, kafkasOwnCheck)
	}
	r.sort()
	r.Outcome = predictOutcome(r.Findings)
	return r
}

// kafkasOwnCheck stands for the many rules of KafkaConfig that are not repeated here.
const kafkasOwnCheck = "whether Kafka accepts all other settings. To have Kafka check a file, run kafka-storage.sh info --config FILE"

// uncheckedLogins is what shows only when the nodes connect, or empty.
func (c *checker) uncheckedLogins() string {
	var what []string
	if c.hasSecuredLink {
		what = append(what, "the KRaft controllers and the brokers accept each other's logins and certificates")
	}
	if c.needsZooKeeperLogin {
		what = append(what, "the controllers have the brokers' ZooKeeper login")
	}
	if what == nil {
		return ""
	}
	return "whether " + strings.Join(what, ", and ")
}

// add notes a finding. The result is valid until the next call.
func (c *checker) add(kind, subject string) *Finding {
	c.findings = append(c.findings, c.newFinding(kind, subject))
	return &c.findings[len(c.findings)-1]
}

// addOnce is add for something that several znodes show.
func (c *checker) addOnce(kind, subject string) {
	if key := kind + " " + subject; !c.addedOnce[key] {
		c.addedOnce[key] = true
		c.add(kind, subject)
	}
}

func (c *checker) newFinding(kind, subject string) Finding {
	r := ruleOf(kind)
	if c.begun {
		r = rulesAfterTakeover[kind]
	}
	return Finding{Kind: kind, Subject: subject, Severity: r.severity, Text: r.text(subject), Then: r.effect, First: r.fix, stage: r.stage, rule: r}
}

// warnBeforeElections says in the fixes that make another broker the controller that some topics have
// to be mended before. Those that are being deleted don't matter.
func (c *checker) warnBeforeElections() {
	if c.begun || !slices.ContainsFunc(c.findings, func(f Finding) bool {
		return slices.Contains(kindsEndangeredByElection, f.Kind) && f.stage != writingBackTopics
	}) {
		return
	}
	for i := range c.findings {
		if f := &c.findings[i]; f.First != "" && slices.Contains(kindsFixedByElection, f.Kind) {
			f.First = repairTopicsFirst + f.First
		}
	}
}

// atStage says that the fault strikes at another stage than usual.
func (f *Finding) atStage(s stage) *Finding {
	f.stage = s
	return f
}

// because adds what exactly was seen.
func (f *Finding) because(why string) *Finding {
	f.Text += ": " + why
	return f
}

// sort puts the findings into the order of the kinds, and of the settings.
func (r *Report) sort() {
	order := map[string]int{}
	for i := range kinds {
		order[kinds[i].kind] = i
	}
	position := func(setting string) int {
		return slices.IndexFunc(carriedSettings, func(s carriedSetting) bool { return s.name == setting })
	}
	slices.SortStableFunc(r.Findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(order[a.Kind], order[b.Kind]), cmp.Compare(position(a.Setting), position(b.Setting)))
	})
}

// predictOutcome is that of the fault that strikes first.
func predictOutcome(list []Finding) Outcome {
	has := func(kind string) bool {
		return slices.ContainsFunc(list, func(f Finding) bool { return f.Kind == kind })
	}
	skipped := has("stale-migration-znode")
	first := harmless
	for i := range list {
		at := list[i].stage
		switch {
		case at == whileEpochTooLow: // it only delays the others
			continue
		case skipped && at == copyingTopics:
			at = writingBackTopics // where topics are read for the first time
		case skipped && at == copyingRest:
			continue
		}
		if at != harmless && (first == harmless || at < first) {
			first = at
		}
	}
	switch {
	case first != harmless:
		return outcomeByStage[first]
	case has("kraft-controller-epoch-too-high"):
		return outcomeByStage[whileEpochTooLow]
	case has("no-permission"), has("setting-not-known"):
		return Unknown
	}
	return GoesThrough
}

// decodeProblem is what is wrong with a znode, without its path.
func decodeProblem(err error) string {
	if bad, ok := errors.AsType[*model.DecodeError](err); ok {
		return bad.Problem()
	}
	return err.Error()
}

// isHidden tells whether it can't be known what a znode contains or whether it exists.
func (c *checker) isHidden(path string) bool {
	if t, ok := c.cluster.ZnodeError(path); ok {
		return t.Refused
	}
	return c.cluster.Lookup(path).Err != ""
}

// hasMigrationBegun tells whether a KRaft controller has /controller, and /migration may be there. Then a
// migration is running or finished, or somebody gave it up and has not cleaned up.
func (c *checker) hasMigrationBegun() bool {
	_, byKRaft := c.cluster.KRaftController()
	see := c.cluster.Lookup(model.MigrationPath)
	return byKRaft && (see.Exists || see.Err != "")
}

// checkTakeover checks what the new controllers need to take over.
func (c *checker) checkTakeover() {
	if z, ok := c.cluster.Znode(model.MigrationPath); ok && z.Err == "" {
		m, err := model.DecodeMigration(z.Path, z.Data)
		switch {
		case z.Data == nil:
			c.add("migration-znode-empty", z.Path)
		case err != nil:
			c.add("migration-znode-unreadable", z.Path).because(decodeProblem(err))
		case rules.SkipsCopy(&m):
			f := c.add("stale-migration-znode", z.Path).because(fmt.Sprintf("it says that metadata up to offset %d was copied", m.KRaftMetadataOffset))
			if !c.keepsTopics() {
				f.atStage(harmless)
			}
		}
	}
	c.checkControllerZnodes()
	if z, _ := c.cluster.Znode(model.ClusterIDPath); !c.isHidden(model.ClusterIDPath) {
		if _, err := model.DecodeClusterID(model.ClusterIDPath, z.Data); err != nil {
			c.add("cluster-id-missing", model.ClusterIDPath)
		}
	}
}

// keepsTopics tells whether there are topics that nobody has asked to delete.
func (c *checker) keepsTopics() bool {
	for t := range c.cluster.Topics() {
		if t.Exists && !t.Deleting {
			return true
		}
	}
	return false
}

// maxStaticID is the highest id that a broker can have in its server.properties, unless
// reserved.broker.max.id is set.
const maxStaticID = 1000

// checkRegistrations checks /brokers/ids.
func (c *checker) checkRegistrations() {
	for _, z := range c.cluster.Children(model.BrokerIDsPath) {
		id, ok := model.ParseID(model.ChildName(z.Path))
		if !ok {
			continue
		}
		c.registered[id], c.takenIDs[id] = true, true
		subject := strconv.Itoa(int(id))
		if id > maxStaticID {
			c.add("generated-broker-id", subject)
		}
		if z.Err != "" {
			continue
		}
		if names := registeredListeners(&z); len(names) == 0 {
			c.add("broker-znode-unreadable", subject)
		} else if want := strings.ToUpper(c.cluster.Config().Listener()); !slices.Contains(names, want) {
			c.add("broker-lacks-inter-broker-listener", subject).because("it has " + strings.Join(names, ", ") + ", but not " + want)
		}
	}
	if len(c.registered) == 0 && !c.isHidden(model.BrokerIDsPath) {
		c.add("no-broker-registered", model.BrokerIDsPath)
	}
}

// registeredListeners are the names of a broker's listeners. The migration itself doesn't read them, so
// faults in the rest of the registration don't matter.
func registeredListeners(z *model.Znode) []string {
	var names []string
	if reg, err := model.DecodeBroker(z.Path, z.Data); err == nil {
		for _, e := range reg.Endpoints {
			names = append(names, e.Listener)
		}
		return names
	}
	var partly struct{ Endpoints []string }
	if json.Unmarshal(z.Data, &partly) != nil {
		return nil
	}
	for _, e := range partly.Endpoints {
		if name, _, ok := strings.Cut(e, "://"); ok {
			names = append(names, strings.ToUpper(name))
		}
	}
	return names
}

// freeIDs suggests three ids for the KRaft controllers: they must not be those of brokers.
func (c *checker) freeIDs() []int32 {
	var out []int32
	for id := int32(3000); len(out) < 3; id++ {
		if !c.takenIDs[id] {
			out = append(out, id)
		}
	}
	return out
}
