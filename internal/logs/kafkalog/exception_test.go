package kafkalog

import (
	"fmt"
	"strings"
	"testing"
)

func TestAnErrorHasItsException(t *testing.T) {
	const (
		line  = "[2026-12-17 14:24:16,440] ERROR it failed"
		other = "[2026-12-17 14:24:17,000] WARN something else"
		trace = "a.b.StorageException: no log\n\tat a.b.Error.run(Error.java:1)\nCaused by: java.io.IOException: disk full\n"
		want  = "StorageException: no log; caused by IOException: disk full"
	)
	each := func(layout, text string) (out string) {
		for l := range strings.Lines(text) {
			out += fmt.Sprintf(layout, l)
		}
		return out
	}
	whole := line + "\n" + trace
	for name, log := range map[string]string{
		"plain":       whole + other + "\n",
		"two brokers": "k1 | " + line + "\nk2 | " + other + "\n" + each("k1 | %s", trace),
		"containerd":  each("2026-12-17T14:24:16.5Z stdout F %s", whole),
		"Docker":      each(`{"log":%q,"stream":"stdout","time":"2026-12-17T14:24:16.5Z"}`+"\n", whole),
		"one message": fmt.Sprintf(`{"message":%q}`, whole),
		"a field":     fmt.Sprintf(`{"@timestamp":"2026-12-17T14:24:16.440Z","level":"ERROR","message":"it failed","stack_trace":%q}`, trace),
		"CSV":         "host,message\nk1,\"" + whole + "\"\n",
	} {
		lines, doubts := play(t, "UTC", log)
		if len(lines) == 0 || lines[0].Exception != want || len(lines) > 1 && lines[1].Exception != "" || doubts != "" {
			t.Errorf("%s: %+v %s", name, lines, doubts)
		}
	}
}

func TestIndentedJSON(t *testing.T) {
	const member = `"time": "2026-12-17T14:24:1%d.440Z",
"level": "INFO",
"message": "[Controller id=1] a \"}\""`
	const cutOff = "[\n {\n%s\n },\n {\n%s"
	for _, layout := range []string{"[\n {\n%s\n },\n {\n%s\n }\n]\n", "[ {\n%s\n}, {\n%s\n} ]", "{\n%s\n}\n{\n%s\n}\n", "{\n\"hits\": [\n{\n%s\n},\n{\n%s\n}\n]\n}\n", cutOff} {
		want := 2
		if layout == cutOff {
			want = 1
		}
		lines, doubts := play(t, "UTC", fmt.Sprintf(layout, fmt.Sprintf(member, 1), fmt.Sprintf(member, 2)))
		if len(lines) != want || (doubts == "") != (want == 2) {
			t.Errorf("%q: %+v %s", layout, lines, doubts)
		}
	}
}

func TestATraceThatIsWrittenBackwards(t *testing.T) {
	var log string
	for second := 19; second >= 10; second-- {
		log += fmt.Sprintf("\tat a.B.c(B.java:2)\nCaused by: a.b.RootException: %d\n\tat a.B.c(B.java:1)\na.b.FirstException: no\n"+
			"[2026-12-17 14:24:%[1]d,440] ERROR it failed\n", second)
	}
	lines, _ := play(t, "UTC", log)
	if len(lines) != 10 {
		t.Fatalf("%d lines", len(lines))
	}
	for i, l := range lines {
		if want := fmt.Sprint("FirstException: no; caused by RootException: ", 10+i); l.Exception != want {
			t.Errorf("%q, want %q", l.Exception, want)
		}
	}
}

func TestAZooKeeperServersLinesAreSkipped(t *testing.T) {
	lines, _ := play(t, "UTC", "[2026-12-17 14:24:10,000] WARN of the client (org.apache.zookeeper.ClientCnxn)\n"+
		"[2026-12-17 14:24:11,000] ERROR of the server (org.apache.zookeeper.server.ZooKeeperServerMain)\njava.net.BindException: in use\n")
	if len(lines) != 1 || lines[0].Text != "of the client" || lines[0].Exception != "" {
		t.Errorf("%+v", lines)
	}
}
