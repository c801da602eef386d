package server

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/system"
)

// Some tests need a server in a process of its own. They start this test binary again with
// configVariable set to the path of a zoo.cfg, which makes it run a server instead of the tests.
const configVariable = "KSTATE_TEST_ZKSERVER_CONFIG"

func TestMain(m *testing.M) {
	if path := os.Getenv(configVariable); path != "" {
		if err := serveUntilSignal(path); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// serveUntilSignal runs a server with a transaction log until the process is told to stop.
func serveUntilSignal(configPath string) error {
	config, err := readZooConfig(configPath)
	if err != nil {
		return err
	}
	log := func(line string) { fmt.Fprintln(os.Stderr, line) }

	store, err := Open(config.dataDir, Options{Log: log})
	if err != nil {
		return err
	}
	defer store.Close()

	server := NewServer(store, ServerOptions{TickTime: config.tickTime, Log: log})
	defer server.Close()
	if _, err := server.Listen("127.0.0.1:" + config.clientPort); err != nil {
		return err
	}

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)
	<-stop
	return nil
}

// A zooConfig holds the settings of a zoo.cfg that serveUntilSignal supports.
type zooConfig struct {
	clientPort string
	dataDir    string
	tickTime   time.Duration
}

func readZooConfig(path string) (*zooConfig, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	config := &zooConfig{}
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		key, value, _ := strings.Cut(strings.TrimSpace(lines.Text()), "=")
		switch {
		case key == "clientPort":
			config.clientPort = value
		case key == "dataDir":
			config.dataDir = value
		case key == "tickTime":
			millis, err := strconv.Atoi(value)
			if err != nil {
				return nil, fmt.Errorf("%s: tickTime=%s: %w", path, value, err)
			}
			config.tickTime = time.Duration(millis) * time.Millisecond
		case strings.HasPrefix(key, "server."):
			return nil, fmt.Errorf("%s: %s: ensembles are not supported", path, key)
		}
	}
	return config, nil
}

// Time during which the server's process is suspended must not count against session timeouts.
func TestSuspendedServerExpiresNoSessions(t *testing.T) {
	if testing.Short() {
		t.Skip("stops a server process for seconds: not in -short")
	}
	t.Parallel()
	system.NeedUnix(t, "SIGSTOP")
	if _, err := exec.LookPath("kill"); err != nil {
		t.Skip("needs kill")
	}
	process, addr := startServerProcess(t)
	client := dialWhenListening(t, addr)
	client.handshake(connectRequest{timeout: time.Second})
	client.mustPing()

	sendSignal(t, process, "STOP")
	time.Sleep(2500 * time.Millisecond) // more than twice the session's timeout
	sendSignal(t, process, "CONT")

	client.mustPing()
}

// startServerProcess starts a server with a tick of 500 ms, which will soon listen on addr.
func startServerProcess(t *testing.T) (process *os.Process, addr string) {
	t.Helper()
	dir := t.TempDir()
	port := realkafka.FreePort(t)
	configPath := filepath.Join(dir, "zoo.cfg")
	config := fmt.Sprintf("dataDir=%s\ntickTime=500\nclientPort=%d\n", dir, port)
	if err := os.WriteFile(configPath, []byte(config), 0o666); err != nil {
		t.Fatal(err)
	}

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), configVariable+"="+configPath)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	return cmd.Process, fmt.Sprintf("127.0.0.1:%d", port)
}

// dialWhenListening is like dialRaw, but retries until the server accepts the connection.
func dialWhenListening(t *testing.T, addr string) *rawClient {
	t.Helper()
	deadline := time.Now().Add(waitTimeout)
	for {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			t.Cleanup(func() { conn.Close() })
			return &rawClient{t: t, conn: conn}
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// sendSignal uses the kill command, because syscall.SIGSTOP doesn't compile on Windows.
func sendSignal(t *testing.T, process *os.Process, name string) {
	t.Helper()
	output, err := exec.Command("kill", "-"+name, strconv.Itoa(process.Pid)).CombinedOutput()
	if err != nil {
		t.Fatalf("kill -%s: %v\n%s", name, err, output)
	}
}
