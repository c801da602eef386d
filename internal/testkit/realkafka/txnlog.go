package realkafka

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Txn is one transaction of ZooKeeper's log.
type Txn struct {
	Session uint64 // the session that asked for it
	Zxid    uint64
	Type    string // createSession, closeSession, create, setData, error, ..., as in the output of ZooKeeper's tool
	Line    string // the complete line from the tool
}

var txnLine = regexp.MustCompile(`session 0x([0-9a-f]+) cxid 0x[0-9a-f]+ zxid 0x([0-9a-f]+) (\w+)`)

// Transactions reads ZooKeeper's transaction logs with ZooKeeper's own tool, in order of
// zxid. The server may be running: it writes to the log before it answers.
func (z *ZooKeeper) Transactions() []Txn {
	z.t.Helper()
	logs, err := filepath.Glob(filepath.Join(z.DataDir, "version-2", "log.*"))
	if err != nil || len(logs) == 0 {
		z.t.Fatalf("read the transaction log of ZooKeeper: no log.* in %s/version-2 (%v)", z.DataDir, err)
	}

	var txns []Txn
	for _, log := range logs {
		const toolkit = "org.apache.zookeeper.server.persistence.TxnLogToolkit"
		text, err := exec.Command(z.jars.java, "-cp", z.jars.classPath(), toolkit, "--dump", log).Output()
		if err != nil {
			z.t.Fatalf("read the transaction log %s: %v\n%s", log, err, text)
		}
		for line := range strings.Lines(string(text)) {
			if t, ok := parseTxn(line); ok {
				txns = append(txns, t)
			}
		}
	}
	slices.SortFunc(txns, func(a, b Txn) int { return cmp.Compare(a.Zxid, b.Zxid) })
	return txns
}

// parseTxn parses a line of TxnLogToolkit's output. ok is false if the line is not a transaction.
func parseTxn(line string) (txn Txn, ok bool) {
	m := txnLine.FindStringSubmatch(line)
	if m == nil {
		return Txn{}, false
	}
	session, sessionErr := strconv.ParseUint(m[1], 16, 64)
	zxid, zxidErr := strconv.ParseUint(m[2], 16, 64)
	if sessionErr != nil || zxidErr != nil {
		return Txn{}, false
	}
	return Txn{Session: session, Zxid: zxid, Type: m[3], Line: strings.TrimSpace(line)}, true
}

// String returns the line from ZooKeeper's tool.
func (t Txn) String() string { return fmt.Sprintf("%q", t.Line) }
