package migrate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// How long the controllers may take, without a trace in ZooKeeper.
const (
	// beginTime is from the last broker's start. Until then they look at least once a minute. Kafka:
	// KRaftMigrationDriver.PollTimeSupplier.
	beginTime = 80 * time.Second
	// copyTime is what a partition adds to that while the metadata is copied.
	copyTime = 3 * time.Millisecond
	// claimTime is for a new active controller in dual-write.
	claimTime = 20 * time.Second
)

// confirmTime is the minimum interval between two checks that confirm a danger. A single check
// can't distinguish a stall from a step that has just begun, because ZooKeeper is read before the
// nodes are queried and doesn't show when a controller started or was elected.
var confirmTime = 10 * time.Second

// A stall classifies why a migration isn't making progress.
type stall int

const (
	noStall stall = iota
	otherCluster
	oldLogs
	noZnode
	neverBegins
	notWriting
	notCopying
)

// stallTexts have the possible causes, and stallSteps what tells them apart.
var (
	stallTexts = map[stall]string{
		oldLogs: "The KRaft controllers have the metadata log of an earlier migration, so they will never begin",
		noZnode: "The KRaft controllers run, but have not created /migration. They may lack the brokers' ZooKeeper login (NoAuth), " +
			"a zookeeper.connect that works, or the migration flag",
		neverBegins: "Every broker is ready, and the migration does not begin. The KRaft controllers may lack the brokers' ZooKeeper login (NoAuth), " +
			"have no leader, have the log of an earlier migration, or fail to read a znode",
		notWriting: "No KRaft controller keeps ZooKeeper up to date, or informs the brokers in ZooKeeper mode. " +
			"The active one may lack the brokers' ZooKeeper login (NoAuth), or a route to ZooKeeper",
		notCopying: "The copy has not advanced for longer than it takes, and the brokers have no controller meanwhile. " +
			"The active KRaft controller may lack a permission in ZooKeeper (NoAuth), or fail at a znode",
	}
	stallSteps = map[stall]string{
		neverBegins: "find the cause in the server.log of the active controller (KRaftMigrationDriver), and run kstate migrate check",
		notWriting:  "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver), and restart it once that is removed",
		notCopying:  "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver)",
	}
)

// suspect records d as suspected, and reports it as a danger if an earlier check found it too.
func (b *statusBuilder) suspect(d Danger) {
	b.status.suspected = append(b.status.suspected, d)
	if slices.Contains(b.Suspected, d) {
		b.status.Dangers = append(b.status.Dangers, d)
	}
}

// suspicions records when each suspected danger was first detected. An entry is removed as soon as
// a check no longer detects the danger.
type suspicions map[Danger]time.Time

func (s suspicions) update(suspected []Danger, now time.Time) {
	maps.DeleteFunc(s, func(d Danger, _ time.Time) bool { return !slices.Contains(suspected, d) })
	for _, d := range suspected {
		if s[d].IsZero() {
			s[d] = now
		}
	}
}

// detectedBy lists those that have stood since some time.
func (s suspicions) detectedBy(at time.Time) (list []Danger) {
	for d, first := range s {
		if !first.After(at) {
			list = append(list, d)
		}
	}
	return list
}

func (b *statusBuilder) modifiedAt(path string) int64 {
	z, _ := b.Cluster.Znode(path)
	return z.Stat.Mtime
}

// hasLasted tells that the last of some times of znodes is known to be this long ago.
func (b *statusBuilder) hasLasted(d time.Duration, times ...int64) bool {
	age, known := b.Cluster.Age(slices.Max(times))
	return known && age >= d
}

// findStall needs the brokers' answers. It leaves out what another danger explains.
func (b *statusBuilder) findStall() stall {
	switch {
	case !b.byKRaft() && b.Quorum.Controllers.has(Controller.isForeign):
		return otherCluster
	case b.Nodes == nil || b.unclear || b.status.leaderless || b.copySkipped() || slices.Contains(b.status.Dangers, LeftBehind):
		return noStall
	case b.is(Waiting):
		return b.stallBeforeTheCopy()
	case !b.byKRaft() || b.dualWriting || b.is(Finalized) || !b.Quorum.runs():
		return noStall
	}
	last := max(b.modifiedAt(model.ControllerPath), b.modifiedAt(model.MigrationPath))
	leader := b.Quorum.Leader
	switch {
	case b.mayBe(Finalized) && len(b.status.zooKeeperBrokers()) == 0: // then nobody needs ZooKeeper
	case leader != nil && leader.Epoch > b.kraftOwner.KRaftEpoch && b.hasLasted(claimTime, last):
		return notWriting
	case !b.hasLasted(beginTime+copyTime*time.Duration(b.Cluster.View().PartitionCount()), last):
	case b.mayBe(DualWrite):
		return notWriting
	default:
		return notCopying
	}
	return noStall
}

func (b *statusBuilder) stallBeforeTheCopy() stall {
	times := []int64{b.modifiedAt(model.MigrationPath)}
	for _, id := range b.Cluster.View().Live() {
		times = append(times, b.Cluster.RegisteredAt(id))
	}
	switch leader := b.Quorum.Leader; {
	case leader != nil && leader.Copied != nil && *leader.Copied:
		return oldLogs
	case b.migration == nil:
		return noZnode
	case len(b.status.WaitsFor) == 0 && b.hasLasted(beginTime, times...):
		return neverBegins
	}
	return noStall
}

// stallText adds the causes that remain while no controller has told who is active.
func (st *Status) stallText() string {
	if st.stall == otherCluster {
		return st.Controllers.mismatch(st.clusterID) + ". Either a flag or a copied file points to another cluster, " +
			"or the controllers were formatted with the wrong id, and will never begin"
	}
	if st.stall == notWriting && slices.Contains(st.Phases, Finalized) {
		return stallTexts[notWriting] + ". Or none is active, or the migration was finalized"
	}
	return stallTexts[st.stall]
}

// stallStep puts a check before each step that destroys a metadata log: the addresses may be those of a working cluster.
func (st *Status) stallStep() string {
	switch st.stall {
	case otherCluster:
		return "check whether you meant " + st.Controllers.where(Controller.isForeign).withAddresses() + " for this cluster: see --zookeeper, and " +
			votersSetting + " in --properties and on the brokers. Only if those controllers are new and serve no other cluster: " +
			"stop them, delete their log directories, format them with cluster id " + st.clusterID + ", and start them"
	case oldLogs:
		return "check that kstate reads the live ZooKeeper in the zookeeper.connect of " + st.Controllers.withAddresses() + ", and that no broker runs in KRaft mode. " +
			"Only then stop " + st.ownControllers() + ", delete their log directories, format them again, and start them"
	case noZnode:
		return "check that kstate reads the live ZooKeeper in the zookeeper.connect of " + st.Controllers.withAddresses() + ". " +
			"Then find the cause in the server.log of a controller, and restart them once it is removed. " +
			"If one has started without the flag, and no broker has ever run in KRaft mode, format " + st.ownControllers() + " again"
	}
	return stallSteps[st.stall]
}

// ownControllers names the controllers by what is on their disks, which no wrong flag changes.
func (st *Status) ownControllers() string {
	return "the KRaft controllers whose meta.properties has the cluster.id " + cmp.Or(st.clusterID, "of these brokers")
}
