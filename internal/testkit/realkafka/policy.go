package realkafka

import (
	_ "embed"
	"os/exec"
	"slices"
	"testing"
)

// TopicPolicy is a value for create.topic.policy.class.name that needs Jars.WithTopicPolicy. It allows
// only names of up to 10 characters.
const TopicPolicy = "ShortNames"

//go:embed java/ShortNames.java
var topicPolicySource string

// WithTopicPolicy returns a copy of j whose JVMs also have the class TopicPolicy.
func (j *Jars) WithTopicPolicy(t testing.TB) *Jars {
	t.Helper()
	dir := t.TempDir()
	source := WriteFile(t, dir, TopicPolicy+".java", topicPolicySource)
	if output, err := exec.Command("javac", "-cp", j.classPath(), "-d", dir, source).CombinedOutput(); err != nil {
		t.Fatalf("compile %s: %v\n%s", source, err, output)
	}

	clone := *j
	clone.classDirs = append(slices.Clone(j.classDirs), dir)
	return &clone
}
