package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/kafka/security"
	"kstate/internal/util/shell"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// ControlOptions specifies the cluster that kstate controls and configures its controller.
type ControlOptions struct {
	ZooKeeper    zkwatch.Options // how to connect; the Control sets Gate
	Context      string          // the name under which the cluster is configured, if any
	ClusterFlags shell.Args      // the flags that name the cluster in suggested commands

	Settings    *config.Controller
	Listeners   []env.Listener  // where brokers and clients reach the controller
	Rules       *security.Rules // who may do what; nil to use the authorizer from Settings
	ID          int32           // the controller's ID; if negative, the first free one from 1000 on
	TakeOver    bool            // become the controller now, and run in every later election
	Paused      bool            // pause after the takeover
	AllowFaults bool

	Time     TimeOptions      // used only with a dashboard
	Poller   *analysis.Poller // queries the brokers for the dashboard; may be nil
	Probe    *probe.Prober    // queries the brokers for plans; may be nil
	ProbeOff func() bool      // see admin.Administrator

	AuditLog       string        // see admin.OpenAudit
	DeadMan        time.Duration // a pause ends by itself after this long without a command
	ReadingTime    time.Duration // a longer limit for a pause in the operator's own request; see debugger.Options
	StateChangeLog io.Writer
	Journal        journal.Options // the default Path is a file in StateDir; the Control sets Header

	// Say receives the messages for an operator who doesn't see the dashboard, for example before
	// it opens.
	Say func(string)
	// AcceptDataLoss lets TakeOver go ahead even if its plan can lose data.
	AcceptDataLoss bool
	// MinTimeout raises the timeouts at the end of a term, so that a test does not depend on the machine's speed.
	MinTimeout time.Duration
}

// A Control runs kstate as the controller of a real Kafka cluster.
//
// While it runs, it is either on standby or in a term, which is a period during which it is the
// controller. It can switch between the two any number of times, but begins a term only when asked.
// The files named control_*.go each implement one aspect of it, starting with control_run.go.
type Control struct {
	callbacks
	opt     ControlOptions
	journal *journal.Writer
	controllerIdentity
	runResources

	request atomic.Pointer[takeoverRequest] // nil unless a confirmed takeover awaits its claim

	term     atomic.Pointer[term] // nil on standby
	hadTerm  atomic.Bool          // kstate has been the controller, so its ID may have replicas
	stopping atomic.Bool          // Run is about to return

	settings clusterSettings
	traffic  brokerTraffic
	drops    dropState

	mu               sync.Mutex
	reportedFailures map[string]bool // the kinds of failures that reportFailure has reported
	plansUnderWay    []uint64        // the numbers of the confirmed plans that have not ended
}

// A controllerIdentity says who kstate's controller is in its cluster.
type controllerIdentity struct {
	id           int32
	clusterID    string
	brokerConfig map[string]string // the static config, plus the dynamic config for this ID

	loginWarnings []string // why ZooKeeper may know kstate under another identity than the brokers
}

// NewControl prepares kstate to control a real cluster. It checks that the cluster can use a
// ZooKeeper-mode controller and chooses a controller ID. It also creates the journal, and creates
// the chroot if necessary. The caller must call Run next.
func NewControl(ctx context.Context, opt ControlOptions) (*Control, error) {
	c := &Control{
		opt: opt,
		settings: clusterSettings{
			given:     opt.Settings,
			listeners: opt.Listeners,
			wake:      make(chan struct{}, 1),
		},
		traffic: brokerTraffic{deniedSince: map[int32]time.Time{}},
	}
	c.settings.survey.Store(&brokerSurvey{})

	var err error
	c.controllerIdentity, err = c.prepare(ctx)
	if err != nil {
		return nil, err
	}

	if opt.Journal.Path == "" {
		opt.Journal.Path, err = defaultJournalPath(opt.ZooKeeper.Servers, c.id)
		if err != nil {
			return nil, err
		}
	}
	header := journal.Header{Mode: frame.ControlMode, Source: opt.ZooKeeper.Servers, ClusterID: c.clusterID}
	c.journal, err = createJournal(opt.Journal, header)
	if err != nil {
		return nil, fmt.Errorf("control mode requires a journal: %w", err)
	}
	return c, nil
}

// maxClusterNameLength limits the part of a journal's file name that names the cluster.
const maxClusterNameLength = 150

// unsafeInFileName matches the characters that are replaced in a journal's file name, such as the
// colon and the slash of "zk1:2181/kafka".
var unsafeInFileName = regexp.MustCompile(`[^a-zA-Z0-9.-]`)

// defaultJournalPath returns the path of the journal for the given cluster and controller ID. It
// creates the journal's directory if necessary.
func defaultJournalPath(cluster string, id int32) (string, error) {
	dir, err := config.StateDir()
	if err != nil {
		return "", errors.New("control mode requires a journal, but XDG_STATE_HOME and HOME are not set; pass --journal FILE")
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("control mode requires a journal: %w; %s, or pass --journal FILE", err, config.StateDirHint)
	}

	name := unsafeInFileName.ReplaceAllString(cluster, "_")
	name = name[:min(len(name), maxClusterNameLength)]
	return filepath.Join(dir, fmt.Sprintf("control-%s-%d.journal", name, id)), nil
}
