package zkwatch

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// treeReaders read all topics, in the form of treeOf.
var treeReaders = map[string]func(*testing.T, *Conn) map[string]string{
	"Walk": func(t *testing.T, c *Conn) map[string]string {
		got := map[string]string{}
		err := c.Walk(t.Context(), WalkOptions{Paths: []string{model.TopicsPath}}, func(z Znode) {
			got[z.Path] = shown(z.Data, z.Stat.Version, z.Stat.Czxid)
		})
		if err != nil {
			t.Fatal(err)
		}
		return got
	},
	"Mirror": func(t *testing.T, c *Conn) map[string]string {
		p := startPicture(t, c, MirrorOptions{Paths: []string{model.TopicsPath}})
		p.untilSynced()
		return p.znodes
	},
}

func TestAFewPartitionsAreListedOnlyIfTheirNamesAreUnusual(t *testing.T) {
	const parent = "/brokers/topics/a/partitions"
	for name, c := range map[string]struct {
		children []string
		listed   bool
	}{
		"as Kafka names them":   {[]string{"0/state=s", "1/state=s", "2/state=s"}, false},
		"one without its state": {[]string{"0", "1/state=s"}, false},
		"more below one":        {[]string{"0/state=s", "0/other=x"}, false},
		"a gap":                 {[]string{"0/state=s", "2/state=s"}, true},
		"no numbers":            {[]string{"x/state=s", "01/state=s", "-1"}, true},
	} {
		for way, read := range treeReaders {
			t.Run(name+"/"+way, func(t *testing.T) {
				l := newLab(t)
				for _, child := range c.children {
					l.seed(parent + "/" + child)
				}
				got := read(t, l.connect(Options{}))
				if want := treeOf(l.store, "", []string{model.TopicsPath}); !maps.Equal(got, want) {
					t.Errorf("got %v\nwant %v", got, want)
				}
				reads := slices.DeleteFunc(strings.Fields(strings.Join(l.asked(), " ")), func(path string) bool { return path != parent })
				if listed := len(reads) > 1; listed != c.listed {
					t.Errorf("%s was read %d times", parent, len(reads))
				}
			})
		}
	}
}

func TestANewPartitionDoesNotHideAnotherChild(t *testing.T) {
	const parent = "/brokers/topics/a/partitions"
	for way, read := range treeReaders {
		t.Run(way, func(t *testing.T) {
			l := newLab(t)
			l.seed(parent+"/0/state=s", parent+"/7/state=s")
			guessed, created := make(chan struct{}), make(chan struct{})
			go func() {
				defer close(created)
				<-guessed
				l.seed(parent + "/1/state=s")
			}()
			once := true
			l.onRequest(func(r server.Request) server.Verdict {
				if once && slices.Contains(r.Paths, parent+"/1") {
					once = false
					close(guessed)
					return server.Verdict{Hold: created}
				}
				return server.Verdict{}
			})
			got := read(t, l.connect(Options{}))
			<-created
			if _, there := got[parent+"/7/state"]; !there {
				t.Errorf("partition 7 is missing from %v", got)
			}
		})
	}
}
