package datadir

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/userfile"
)

// Each folder in testdata holds a data directory as a real ZooKeeper left it (see the README there).
// Tests unpack a private copy, which they are free to damage.

// unpackData unpacks a data directory from testdata and returns its path.
func unpackData(t testing.TB, name string) string {
	t.Helper()
	dir := t.TempDir()
	archive := tar.NewReader(bytes.NewReader(gunzip(t, filepath.Join("testdata", name, "data.tar.gz"))))
	for {
		header, err := archive.Next()
		if err == io.EOF {
			return dir
		}
		if err != nil {
			t.Fatal(err)
		}
		if header.FileInfo().IsDir() {
			continue
		}

		data, err := io.ReadAll(archive)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, header.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		mustWrite(t, path, data)
	}
}

// unpackKafkaData unpacks the data of a small Kafka cluster, which has these files:
//
//	snapshot.0   the empty tree
//	log.1        transactions 0x1 to 0x54
//	snapshot.53  the tree at 0x53
//	log.55       transactions 0x55 to 0x88
func unpackKafkaData(t testing.TB) string {
	t.Helper()
	return unpackData(t, "kafka-3.9.2")
}

// dataFile returns the path of a log or snapshot in an unpacked data directory.
func dataFile(dir, name string) string { return filepath.Join(dir, "version-2", name) }

func removeDataFiles(t testing.TB, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		if err := os.Remove(dataFile(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}

func mustRead(t testing.TB, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func mustWrite(t testing.TB, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
}

func mustTruncate(t testing.TB, path string, size int64) {
	t.Helper()
	if err := os.Truncate(path, size); err != nil {
		t.Fatal(err)
	}
}

func gunzip(t testing.TB, path string) []byte {
	t.Helper()
	reader, err := gzip.NewReader(bytes.NewReader(mustRead(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func mustOpen(t testing.TB, dirs ...string) *Dir {
	t.Helper()
	var sources []userfile.Source
	for _, dir := range dirs {
		sources = append(sources, userfile.Path(dir))
	}
	d, err := Open(sources...)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// mustReplay calls visit for each anomaly, and for each transaction with a zxid in [from, to].
func mustReplay(t testing.TB, d *Dir, from, to int64, visit func(Step)) {
	t.Helper()
	err := d.Replay(from, to, nil, func(step Step) error {
		visit(step)
		return nil
	})
	if err != nil {
		t.Fatalf("Replay: %v", err)
	}
}

// replayAll returns all transactions except the Lost ones, and all anomalies.
func replayAll(t testing.TB, d *Dir) (txns []*Txn, anomalies []Anomaly) {
	t.Helper()
	mustReplay(t, d, 0, math.MaxInt64, func(step Step) {
		if step.Doubt != nil {
			anomalies = append(anomalies, *step.Doubt)
		} else if step.Txn.Doubt != Lost {
			txns = append(txns, step.Txn)
		}
	})
	return txns, anomalies
}

// A logRecord is the location of a transaction in a log file.
type logRecord struct {
	zxid       int64
	start, end int64 // byte offsets; the last byte, at end-1, is an end-of-record marker
}

// logRecords lists the records of an undamaged log file.
func logRecords(t testing.TB, path string) []logRecord {
	t.Helper()
	log := &file{path: path, source: userfile.Path(path)}
	reader, _, err := log.open(func(int64) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	defer reader.close()

	var records []logRecord
	for {
		start := reader.offset
		txn, anomaly := reader.next()
		if txn == nil {
			if anomaly != nil {
				t.Fatal(anomaly)
			}
			return records
		}
		records = append(records, logRecord{zxid: txn.Zxid, start: start, end: reader.offset})
	}
}

func checkZxid(t testing.TB, what string, got, want int64) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got zxid %#x, want %#x", what, got, want)
	}
}

func checkErrorContains(t testing.TB, what string, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got error %v, want one that contains %q", what, err, want)
	}
}

// checkAnomalies compares the descriptions of anomalies with want.
func checkAnomalies(t testing.TB, what string, anomalies []Anomaly, want ...string) {
	t.Helper()
	var got []string
	for _, anomaly := range anomalies {
		got = append(got, anomaly.String())
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s:\n got anomalies %q\nwant %q", what, got, want)
	}
}
