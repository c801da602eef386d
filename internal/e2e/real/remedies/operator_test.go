//go:build real

package remedies_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// newOperator returns a stand-in for an operator who does to the cluster exactly what kstate prints.
// To run Kafka's command-line tools, it also needs its Tools field.
func newOperator(t *testing.T, c *realkafka.Cluster, jars *realkafka.Jars) *realtest.Operator {
	return &realtest.Operator{
		T:       t,
		Cluster: c,
		Jars:    jars,
		Admin:   kadm.NewClient(c.Client()),
		Down:    map[int32]bool{},
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
