package realkafka

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
)

const (
	zkStartTimeout = 60 * time.Second
	zkHeap         = "512m"
	// zkTickMillis is short because ZooKeeper checks its sessions only once per tick.
	zkTickMillis = 1000
)

// ZooKeeper is a real ZooKeeper server on loopback.
type ZooKeeper struct {
	Addr    string // host:port
	DataDir string // holds its snapshots and transaction logs

	t         testing.TB
	jars      *Jars
	workDir   string
	port      int
	overrides map[string]string // replace or add to the default configs
	proc      *process
}

// StartZooKeeper starts a server and waits until it serves. overrides replace or add to the default configs.
func StartZooKeeper(t testing.TB, jars *Jars, overrides ...map[string]string) *ZooKeeper {
	t.Helper()
	z := newZooKeeper(t, jars, overrides...)
	z.Start()
	return z
}

func newZooKeeper(t testing.TB, jars *Jars, overrides ...map[string]string) *ZooKeeper {
	t.Helper()
	workDir := t.TempDir()
	port := FreePort(t)
	z := &ZooKeeper{
		Addr:      loopback(port),
		DataDir:   filepath.Join(workDir, "data"),
		t:         t,
		jars:      jars.zooKeeperJars(t),
		workDir:   workDir,
		port:      port,
		overrides: map[string]string{},
	}
	for _, settings := range overrides {
		maps.Copy(z.overrides, settings)
	}
	return z
}

// Start restarts the server after Stop, with the same port and data, and waits until it serves.
func (z *ZooKeeper) Start() {
	z.t.Helper()
	z.launch()
	z.awaitServing()
}

// launch starts the server's process without waiting for it.
func (z *ZooKeeper) launch() {
	z.t.Helper()
	if z.proc.running() {
		z.t.Fatalf("start ZooKeeper on %s: it is already running", z.Addr)
	}

	conf := map[string]string{
		"dataDir":                z.DataDir,
		"clientPort":             strconv.Itoa(z.port),
		"clientPortAddress":      "127.0.0.1",
		"tickTime":               strconv.Itoa(zkTickMillis),
		"minSessionTimeout":      "1000",
		"maxSessionTimeout":      "60000",
		"admin.enableServer":     "false",
		"4lw.commands.whitelist": "*",
		"maxClientCnxns":         "0",
		"syncEnabled":            "false",
		"forceSync":              "no", // writes survive a killed process even without fsync
	}
	maps.Copy(conf, z.overrides)

	z.proc = launchJava(z.t, z.jars, javaServer{
		name:      "zookeeper",
		mainClass: "org.apache.zookeeper.server.quorum.QuorumPeerMain",
		conf:      conf,
		workDir:   z.workDir,
		heap:      zkHeap,
	})
}

func (z *ZooKeeper) awaitServing() {
	z.t.Helper()
	z.proc.await(z.t, zkStartTimeout, "to serve on "+z.Addr, func() error { return checkServing(z.Addr) })
}

// checkServing returns an error unless the server accepts sessions. It sends "srvr", because a server
// responds to "ruok" even before it is ready.
func checkServing(addr string) error {
	c, err := net.DialTimeout("tcp", addr, time.Second)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(5 * time.Second)); err != nil {
		return err
	}

	if _, err := c.Write([]byte("srvr")); err != nil {
		return err
	}
	response, err := io.ReadAll(c)
	if err == nil && !bytes.HasPrefix(response, []byte("Zookeeper version")) {
		err = fmt.Errorf("unexpected response to srvr: %q", response)
	}
	return err
}

// Stop kills the server. Its data directory remains until the end of the test.
func (z *ZooKeeper) Stop() {
	z.t.Helper()
	z.proc.stop(z.t, sigKill)
}

// Pause suspends the server's process (SIGSTOP). Connections stay open, but it doesn't respond.
func (z *ZooKeeper) Pause() {
	z.t.Helper()
	z.proc.pause(z.t)
}

// Resume lets a paused server continue.
func (z *ZooKeeper) Resume() {
	z.t.Helper()
	z.proc.signal(z.t, sigCont)
}

// silentLogger discards the ZooKeeper client's log messages.
type silentLogger struct{}

func (silentLogger) Printf(string, ...any) {}

const (
	dialTimeout        = 30 * time.Second
	dialSessionTimeout = 30 * time.Second
)

// Dial opens a ZooKeeper session with which the test can read and write. It is closed at the end of
// the test. While the server is down, calls on it block indefinitely.
func Dial(t testing.TB, addr string) *zk.Conn {
	t.Helper()
	servers := strings.Split(addr, ",")
	conn, events, err := zk.Connect(servers, dialSessionTimeout, zk.WithLogger(silentLogger{}), zk.WithLogInfo(false))
	if err != nil {
		t.Fatalf("connect to ZooKeeper %s: %v", addr, err)
	}
	t.Cleanup(conn.Close)

	limit := time.After(dialTimeout)
	for {
		select {
		case e, ok := <-events:
			if !ok {
				t.Fatalf("connect to ZooKeeper %s: the client closed", addr)
			}
			if e.State == zk.StateHasSession {
				return conn
			}
		case <-limit:
			t.Fatalf("connect to ZooKeeper %s: no session after %v", addr, dialTimeout)
		}
	}
}

// ignoreNoNode returns nil if err only says that a znode is missing, and err otherwise.
func ignoreNoNode(err error) error {
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}
