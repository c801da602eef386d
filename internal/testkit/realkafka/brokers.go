package realkafka

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	brokerStartTimeout = 120 * time.Second
	// requestTimeout limits each request with which WaitBrokers polls a broker.
	requestTimeout = 5 * time.Second
)

// StartAll starts all brokers and waits until each knows all others. If there is no
// controller yet, the first broker starts alone and becomes the controller.
func (c *Cluster) StartAll() {
	c.t.Helper()
	ids := c.IDs()
	rest := ids
	if _, err := c.controller(); err != nil {
		c.StartBroker(ids[0])
		c.WaitBrokers(ids[0])
		rest = ids[1:]
	}

	for _, id := range rest {
		c.StartBroker(id)
	}
	c.WaitBrokers(ids...)
}

// StartBroker starts a broker that is not running. It returns before the broker is ready,
// see WaitBrokers.
func (c *Cluster) StartBroker(id int32) {
	c.t.Helper()
	if _, known := c.ports[id]; !known {
		c.t.Fatalf("start broker %d: the cluster has brokers %v", id, c.IDs())
	}
	if c.procs[id].running() {
		c.t.Fatalf("start broker %d: it is already running", id)
	}

	jars := cmp.Or(c.installed[id].jars, c.jars)
	if c.opts.Debuggable {
		jars = jars.With(debuggerOption)
	}
	c.procs[id] = launchJava(c.t, jars, javaServer{
		name:       brokerName(id),
		mainClass:  kafkaMainClass,
		conf:       c.settings(id),
		workDir:    c.workDir,
		heap:       c.opts.Heap,
		production: c.opts.AsInProduction,
	})
}

// An installation replaces the cluster's release and some of its configs on one broker.
type installation struct {
	jars *Jars
	conf map[string]string
}

// Install gives a broker another release and additional configs, from its next start on.
func (c *Cluster) Install(id int32, jars *Jars, conf map[string]string) {
	c.installed[id] = installation{jars: jars, conf: conf}
}

// PID returns the process id of a running broker.
func (c *Cluster) PID(id int32) int {
	c.t.Helper()
	if !c.procs[id].running() {
		c.t.Fatalf("get the process ID of broker %d: it is not running", id)
	}
	return c.procs[id].cmd.Process.Pid
}

// KillBroker kills a broker (SIGKILL). The broker stays registered until its ZooKeeper
// session expires.
func (c *Cluster) KillBroker(id int32) {
	c.t.Helper()
	c.procs[id].stop(c.t, sigKill)
}

// TermBroker ends a broker with SIGTERM, which starts a controlled shutdown, and waits
// until the process has ended.
func (c *Cluster) TermBroker(id int32) {
	c.t.Helper()
	c.procs[id].stop(c.t, sigTerm)
}

// StopBroker stops a broker as a service manager does: with SIGTERM, and with SIGKILL if the broker
// is still running after the grace period.
func (c *Cluster) StopBroker(id int32, grace time.Duration) {
	c.t.Helper()
	proc := c.procs[id]
	killTimer := time.AfterFunc(grace, func() {
		_ = signalGroup(proc.cmd.Process.Pid, sigKill) // it may have just exited
	})
	defer killTimer.Stop()
	proc.stop(c.t, sigTerm)
}

// IsRunning reports whether a broker's process exists, even if it is paused.
func (c *Cluster) IsRunning(id int32) bool { return c.procs[id].running() }

// WaitBrokerExit waits until a broker ends by itself, as one does that fails to start.
func (c *Cluster) WaitBrokerExit(id int32) {
	c.t.Helper()
	select {
	case <-c.procs[id].exited:
	case <-time.After(brokerStartTimeout):
		c.t.Fatalf("broker %d still runs after %v", id, brokerStartTimeout)
	}
}

// PauseBroker suspends a broker's process (SIGSTOP). Its connections stay open, but it doesn't
// respond, and its session expires.
func (c *Cluster) PauseBroker(id int32) {
	c.t.Helper()
	c.procs[id].pause(c.t)
}

// ResumeBroker lets a paused broker continue.
func (c *Cluster) ResumeBroker(id int32) {
	c.t.Helper()
	c.procs[id].signal(c.t, sigCont)
}

// WaitBrokers waits until the given brokers are registered, there is a controller, and each of the
// brokers has all of them in its metadata.
func (c *Cluster) WaitBrokers(ids ...int32) {
	c.t.Helper()
	var running []*process
	for _, id := range ids {
		if c.procs[id].running() {
			running = append(running, c.procs[id])
		}
	}

	await(c.t, brokerStartTimeout, fmt.Sprintf("brokers %v", ids), running, func() error {
		registered, _, err := c.Conn.Children(c.Chroot + "/brokers/ids")
		if err != nil {
			return fmt.Errorf("list %s/brokers/ids: %w", c.Chroot, err)
		}
		for _, id := range ids {
			if !slices.Contains(registered, strconv.Itoa(int(id))) {
				return fmt.Errorf("only %v are registered", registered)
			}
		}

		if _, err := c.controller(); err != nil {
			return err
		}

		for _, id := range ids {
			if err := c.checkMetadata(id, ids); err != nil {
				return fmt.Errorf("metadata of broker %d: %w", id, err)
			}
		}
		return nil
	})
}

// checkMetadata returns an error unless the metadata of broker id lists all of wantBrokers.
func (c *Cluster) checkMetadata(id int32, wantBrokers []int32) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	broker := c.Client().SeedBrokers()[slices.Index(c.IDs(), id)]
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{} // brokers only
	resp, err := req.RequestWith(ctx, broker)
	if err != nil {
		return err
	}

	for _, want := range wantBrokers {
		if !slices.ContainsFunc(resp.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == want }) {
			return fmt.Errorf("no broker %d yet", want)
		}
	}
	return nil
}
