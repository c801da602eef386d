package parsers

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf8"

	"kstate/internal/config"
	"kstate/internal/config/contexts"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/replay"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/keystore"
	"kstate/internal/kafka/security"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/ops/order"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func stream(text string) userfile.Source { return userfile.Stream("file", strings.NewReader(text)) }

// stored is the unpacked text of each file in a fixture, by its last name.
func stored(path string) map[string]string {
	texts := map[string]string{}
	must(0, userfile.Walk(userfile.Path("../../../"+path), func(f *userfile.File) error {
		texts[filepath.Base(f.Name)] = string(must(io.ReadAll(f)))
		return nil
	}))
	return texts
}

func onDisk(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "file")
	must(0, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func zipped(files map[string]string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for name, text := range files {
		io.WriteString(must(w.CreateHeader(&zip.FileHeader{Name: name})), text)
	}
	w.Close()
	return b.String()
}

func tarred(files map[string]string) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for name, text := range files {
		w.WriteHeader(&tar.Header{Name: name, Size: int64(len(text))})
		io.WriteString(w, text)
	}
	w.Close()
	return b.String()
}

func FuzzPackings(f *testing.F) {
	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	io.WriteString(w, "a\r\nb")
	w.Close()
	files := map[string]string{"../a.gz": gz.String()}
	for _, seed := range []string{gz.String(), "a" + gz.String() + "b", tarred(files) + tarred(files), zipped(files), "\x28\xb5\x2f\xfd\x20\x01\x09\x00\x00a", "BZh91AY&SY", "\x82SNAPPY\x00\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00\x03\x01\x00a"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data string) {
		userfile.Walk(stream(data), func(f *userfile.File) error {
			outermost, _, _ := strings.Cut(f.Name, "/")
			if outermost != "file" && !strings.HasPrefix(outermost, "file (part ") || strings.Contains(f.Name, "/../") {
				t.Errorf("%q is outside its archive", f.Name)
			}
			if f.Err == nil {
				io.CopyN(io.Discard, f, 1<<20)
			}
			return nil
		})
	})
}

// A text is clean, and the same however the reads are cut.
func FuzzText(f *testing.F) {
	for _, seed := range []string{"\ufeffa\r\r\n\x1b[1mb\xe4\x1b]0;c\a\x00", "\xff\xfea\x00\r\x00", "\x00\x00\xfe\xff\x00\x00\x00a"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data string) {
		text, err := userfile.Read(stream(data), limit.SmallFile)
		if err != nil {
			return
		}
		if !utf8.ValidString(text) || strings.ContainsAny(text, "\r\x1b\x00") {
			t.Errorf("%q is not clean", text)
		}
		if slowly, err := userfile.Read(userfile.Stream("file", iotest.OneByteReader(strings.NewReader(data))), limit.SmallFile); slowly != text {
			t.Errorf("byte by byte it is %q, not %q: %v", slowly, text, err)
		}
	})
}

func FuzzJSON(f *testing.F) {
	f.Add(`{"a":["\"[",{}]} 1`)
	f.Fuzz(func(t *testing.T, text string) {
		var got, want any
		err := userfile.NewJSONDecoder(strings.NewReader(text)).Decode(&got)
		if json.NewDecoder(strings.NewReader(text)).Decode(&want); !limit.Exceeded(err) && !reflect.DeepEqual(got, want) {
			t.Errorf("%v, want %v", got, want)
		}
	})
}

// Lines come in the order of time, and the same from disk as from memory.
func FuzzLogLayouts(f *testing.F) {
	const message = "[Controller id=1 epoch=1] Changed partition a-0 from NewPartition to OnlinePartition"
	f.Add("[pod/k] 2026-10-25T00:30:00.1Z [2026-10-25 02:30:00,100] INFO " + message + " (state.change.logger) [main]\n[WARN] 25 Oct 2026 02:10:00,100 [main] k.c.Log warn - Broker 1 x")
	f.Add(`{"@timestamp":"2026-12-17T14:24:16.440+01:00","level":"INFO","message":"` + message + `"}` + "\n" + `[{"a":{"log":"[2026-12-17 14:24:16,440] INFO x\n"},"time":1797517456440}]`)
	f.Add("time;level;message\n\"Dec 17, 2026 @ 14:25:43.569\";WARN;\"" + message + "\n\"\"at\"\n")
	zone := time.FixedZone("", 3600)
	if berlin, err := time.LoadLocation("Europe/Berlin"); err == nil {
		zone = berlin
	}
	f.Fuzz(func(t *testing.T, text string) {
		var plays [2][]kafkalog.Line
		for i, memory := range []int{0, 500} {
			log, err := kafkalog.Read(context.Background(), []userfile.Source{stream(text)}, kafkalog.Options{Zone: zone, Memory: memory, Matters: func(model.Level, string) bool { return true }})
			if err != nil {
				return
			}
			defer log.Close()
			must(log.Play(context.Background(), func(l *kafkalog.Line) error {
				if n := len(plays[i]); n > 0 && l.At < plays[i][n-1].At {
					t.Errorf("%v comes after %v", l, plays[i][n-1])
				}
				plays[i] = append(plays[i], *l)
				return nil
			}, func(kafkalog.Doubt) {}))
		}
		if !reflect.DeepEqual(plays[0], plays[1]) {
			t.Errorf("in memory %v, on disk %v", plays[0], plays[1])
		}
	})
}

// play goes through a past as the list and the screen do.
func play(text string) {
	if s, err := replay.OpenSource(stream(text)); err == nil {
		s.Lines(replay.Span{}, func(*replay.Line) error { return nil })
		s.Load(replay.Span{}, 1<<24, func(*replay.Entry) bool { return false })
	}
}

// firstLines keeps a seed small, so that its changes are tried quickly.
func firstLines(text string, n int) string {
	lines := strings.SplitAfter(text, "\n")
	return strings.Join(lines[:min(n, len(lines))], "")
}

func FuzzJournal(f *testing.F) {
	for name, text := range stored("internal/cli/testdata/releases/2847ee3") {
		if strings.HasSuffix(name, ".journal") {
			f.Add(firstLines(text, 40))
		}
	}
	f.Fuzz(func(_ *testing.T, text string) { play(text) })
}

func FuzzBundle(f *testing.F) {
	files := stored("internal/cli/testdata/format3/bundle.zip")
	f.Add(files["versions.json"], files["tree.json"], firstLines(files["past.jsonl"], 5)+`{"at":1,"type":"transition","what":"x","subject":"a-0@1","from":"NewReplica","to":"OnlineReplica"}`)
	f.Add(`{"kstate_bundle":1}`, "", `{"at":1,"type":"event","what":"begin Startup"}{"type":"write","what":"x","znodes":[{"path":"/brokers/topics/a","data":"{\"partitions\":{\"0\":[1]}}"}]}`)
	f.Fuzz(func(_ *testing.T, versions, tree, past string) {
		play(tarred(map[string]string{"versions.json": versions, "tree.json": tree, "past.jsonl": past}))
	})
}

func FuzzProperties(f *testing.F) {
	f.Add("# a\nmin.insync.replicas : 2\nlisteners=A://:1,\\\n  B://[::1]:2\ninter.broker.protocol.version=2.8\nb=\\u00e4\\ud83d")
	f.Fuzz(func(_ *testing.T, text string) {
		if values, err := config.ReadProperties(strings.NewReader(text)); err == nil && !strings.Contains(text, "{") && !strings.Contains(text, `\u007`) { // providers would read other files
			config.OfFile("file", values).Security()
		}
	})
}

func FuzzJAAS(f *testing.F) {
	f.Add("/* a */ Client { org.a.PlainLoginModule required // b\n username=\"${user}\\\"\" password='c' debug=true; };", `-Duser=a "-Db=c d"`)
	f.Add(`a.B optional c=d;`, "")
	f.Fuzz(func(_ *testing.T, text, options string) {
		jaas.ParseFile(text, "file", jaas.ParseOptions(options))
		jaas.ParseEntry(text, "setting")
	})
}

func FuzzKerberosConfig(f *testing.F) {
	f.Add("[libdefaults]\n default_realm = A\n udp_preference_limit = 0\n[realms]\n A = {\n kdc = tcp/[::1]\n }\n[domain_realm]\n .a = A*\n")
	f.Fuzz(func(t *testing.T, text string) {
		if clean, _ := userfile.Decode([]byte(text)); !strings.Contains(clean, "include") { // that would read other files
			kerberos.ReadConfig(onDisk(t, text))
		}
	})
}

func FuzzKeystores(f *testing.F) {
	f.Add([]byte("\xfe\xed\xfe\xed\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x02\x00\x01a\x00\x00\x00\x00\x00\x00\x00\x00\x00\x05X.509\x00\x00\x00\x01a01234567890123456789"))
	f.Add([]byte("-----BEGIN ENCRYPTED PRIVATE KEY-----\nMCgwHAYKKoZIhvcNAQwBAzAOBAgBAgMEBQYHCAICCAAECAECAwQFBgcI\n-----END ENCRYPTED PRIVATE KEY-----\n-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n"))
	f.Add([]byte("\x30\x03\x02\x01\x03"))
	f.Fuzz(func(_ *testing.T, data []byte) {
		keystore.Trusted(data, "")
		keystore.Identities(data, "secret", "")
		keystore.PEMIdentities(data, data, "secret")
	})
}

func FuzzRules(f *testing.F) {
	f.Add([]byte("--allow-principal User:a --operation Alter --cluster # b\n--deny-principal User:b --topic a --resource-pattern-type prefixed"))
	f.Add([]byte(`[{"principal":"User:a","host":"*","operation":"ALTER","permission":"ALLOW","resourceType":"TOPIC","patternType":"LITERAL","name":"a"}]`))
	f.Fuzz(func(_ *testing.T, data []byte) { security.ReadRules(data) })
}

func FuzzContexts(f *testing.F) {
	for _, text := range stored("internal/config/contexts/testdata") {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { contexts.File(onDisk(t, text)).Read() })
}

func FuzzOrder(f *testing.F) {
	f.Add(stored("internal/ops/order/testdata")["format-1.json"])
	f.Fuzz(func(_ *testing.T, text string) { order.Read(stream(text)) })
}

func FuzzBreakpoints(f *testing.F) {
	f.Add(string(must(json.Marshal([]model.Breakpoint{{When: "state=OfflinePartition topic~a"}}))))
	f.Fuzz(func(t *testing.T, text string) { new(debugger.Breakpoints).PersistTo(onDisk(t, text)) })
}

func FuzzSteps(f *testing.F) {
	f.Add(`{"steps":[{"do":"set","path":"/a","data":"b"}]}`)
	f.Fuzz(func(_ *testing.T, text string) { whatif.ReadSteps(strings.NewReader(text)) })
}
