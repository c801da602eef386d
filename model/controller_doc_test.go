package model

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the graphs in docs/controller.md")

// The state diagrams in docs/controller.md are generated from the transition tables that the engine uses.
func TestControllerDocGraphsAreUpToDate(t *testing.T) {
	const path = "../docs/controller.md"
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	got := string(data)

	want := replaceDiagram(t, got, "partition", mermaidDiagram(PartitionGraph))
	want = replaceDiagram(t, want, "replica", mermaidDiagram(ReplicaGraph))
	if got == want {
		return
	}

	if !*update {
		t.Fatal("the graphs in docs/controller.md are out of date; run: go test ./model -update")
	}
	if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
}

// replaceDiagram returns doc with diagram between the begin and end markers of the named graph.
func replaceDiagram(t *testing.T, doc, name, diagram string) string {
	t.Helper()
	beginMarker := "<!-- begin " + name + " graph: go test ./model -update -->\n"
	endMarker := "<!-- end " + name + " graph -->"

	begin := strings.Index(doc, beginMarker)
	end := strings.Index(doc, endMarker)
	if begin < 0 || end < begin {
		t.Fatalf("docs/controller.md lacks the markers for the %s graph", name)
	}
	return doc[:begin+len(beginMarker)] + diagram + doc[end:]
}

// mermaidDiagram returns a Markdown block that draws g.
func mermaidDiagram[S interface {
	comparable
	fmt.Stringer
}](g *Graph[S]) string {
	var b strings.Builder
	b.WriteString("```mermaid\nstateDiagram-v2\n")
	for _, edge := range g.Edges {
		fmt.Fprintf(&b, "    %s --> %s\n", edge.From, edge.To)
	}
	b.WriteString("```\n")
	return b.String()
}
