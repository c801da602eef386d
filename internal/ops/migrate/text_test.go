package migrate

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/texttest"
)

// These tests check the printed report and status for a healthy cluster with some znodes changed.
// A change is "PATH DATA", or one of the names from znode_helpers_test.go. Of those, kraftController has
// taken over /controller, and copyDone is a /migration which says that the metadata has been copied.

// A fix must not disrupt a running migration, nor elect a controller that would empty a damaged topic.
func TestReportSuggestsNoHarmfulFix(t *testing.T) {
	const (
		invalidController = "/controller x"
		invalidTopic      = "/brokers/topics/t x"
		repairFirst       = "Fix: First write back what the topics above have lost"
	)
	tests := []struct {
		name       string
		changes    []string
		want       []string // phrases of the report, in order
		wantAbsent []string
	}{
		{
			name:    "running migration without registered brokers",
			changes: []string{kraftController, copyDone, deleted("/brokers/ids")},
			want: []string{
				"A migration has begun already",
				"kstate migrate status",
				"No broker is registered in ZooKeeper",
				"Broker 1 is not registered",
			},
			wantAbsent: []string{
				// These words belong to findings that apply only before a migration has begun.
				"left behind", // "/migration was left behind by an earlier migration"
				"Stop all",    // "Stop all KRaft controllers, then remove it"
				"in charge",   // "... the old one would stay in charge"
				"is up",       // "No broker is up"
				"is down but", // "Broker 1 is down but hosts replicas"
				"Fix:",
			},
		},
		{
			name:       "metadata is being copied",
			changes:    []string{kraftController, migrationAtOffset(-1)},
			want:       []string{"A migration has begun already"},
			wantAbsent: []string{"Fix:"},
		},
		{
			name:       "running migration and a topic without ID",
			changes:    []string{kraftController, copyDone, topicWithoutID},
			want:       []string{"A migration has begun already", "Topic t has no id"},
			wantAbsent: []string{"Fix:"},
		},
		{
			name:       "leftover of an earlier migration",
			changes:    []string{copyDone},
			want:       []string{"/migration was left behind", "Fix: It must be gone before any KRaft controller runs"},
			wantAbsent: []string{"has begun already"},
		},
		{
			name:    "topic without ID and invalid /controller",
			changes: []string{topicWithoutID, invalidController},
			want:    []string{"Topic t has no id", "/controller names no broker", repairFirst},
		},
		{
			name:    "topic without ID and no broker",
			changes: []string{topicWithoutID, deleted("/brokers/ids")},
			want:    []string{"Topic t has no id", "No broker is up", repairFirst},
		},
		{
			name:       "topic without ID is being deleted anyway",
			changes:    []string{topicWithoutID, invalidController, "/admin/delete_topics/t"},
			want:       []string{"/controller names no broker", "Fix: Delete it"},
			wantAbsent: []string{repairFirst},
		},
		{
			name:    "invalid topic and invalid /controller",
			changes: []string{invalidTopic, invalidController},
			want:    []string{"topic t can't be read", "/controller names no broker", repairFirst},
		},
		{
			name:    "controller epoch too low (KAFKA-20488)",
			changes: []string{"/controller_epoch 1"},
			want: []string{
				"The migration goes through",
				"/controller_epoch is too low",
				"it is 1, and they have epoch 7",
				"kstate migrate back",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := reportText(t, Check(healthyClusterWith(t, tt.changes...), Inputs{}))
			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

// If kstate can't tell the phase of a migration, the status lists the possible ones: "Either A; or B".
// Its line "Go back" says whether a rollback is safe.
func TestStatusSaysWhatIsNotKnown(t *testing.T) {
	tests := []struct {
		name       string
		changes    []string
		wantKnown  bool
		want       []string // phrases of the status, in order
		wantAbsent []string
	}{
		{
			name:       "healthy cluster",
			wantKnown:  true,
			want:       []string{"No migration is under way", "nothing to go back from"},
			wantAbsent: []string{"Not known", "Danger"},
		},
		{
			name:    "unreadable /migration",
			changes: []string{unreadable("/migration")},
			want: []string{
				"Either no migration is under way",
				"or the new controllers wait until all brokers are ready",
				"Not known: what is in /migration",
				"Go back:  no, permission denied on /migration",
			},
			wantAbsent: []string{"Next: stop", "Next: restart"},
		},
		{
			name:    "invalid /migration",
			changes: []string{"/migration {"},
			want: []string{
				"Either no migration is under way",
				"or the new controllers wait until all brokers are ready",
				"Not known: what /migration means",
			},
		},
		{
			name:    "KRaft controller without /migration",
			changes: []string{kraftController},
			want: []string{
				"or KRaft controllers are in charge",
				"or the migration is finalized",
				"Not known: whether there is a controller",
			},
		},
		{
			name:       "KRaft controller with invalid /migration",
			changes:    []string{kraftController, "/migration {"},
			want:       []string{"Either the metadata is being copied", "or the migration is finalized"},
			wantAbsent: []string{"no migration is"},
		},
		{
			name:    "unreadable /controller",
			changes: []string{unreadable("/controller"), copyDone},
			want: []string{
				"Either no migration is under way",
				"or the new controllers wait until all brokers are ready",
				"or the migration is finalized",
				"Not known: what is in /controller",
			},
		},
		{
			name:    "unreadable partition state",
			changes: []string{kraftController, copyDone, unreadable("/brokers/topics/t/partitions/0/state")},
			want: []string{
				"Not known: the controller epochs of all partitions",
				"Go back:  no, permission denied on /brokers/topics/t/partitions/0/state",
			},
		},
		{
			name:    "no node was queried",
			changes: []string{kraftController, copyDone},
			want: []string{
				"Either the copy is being written back to ZooKeeper",
				"or the migration is finalized",
				"Go back:  not known, the migration may be finalized already",
			},
		},
		{
			name:    "brokers may be in KRaft mode",
			changes: []string{kraftController, copyDone, deleted("/brokers/ids")},
			want:    []string{"Go back:  no, not registered in ZooKeeper", "Pass --bootstrap-server"},
		},
		{
			name:    "topic has lost its ID",
			changes: []string{kraftController, copyDone, topicWithoutID},
			want:    []string{"Go back:  no, the next controller would empty topics"},
		},
		{
			name:       "leftover /migration with offset 0",
			changes:    []string{migrationAtOffset(0)},
			want:       []string{"Either no migration is under way"},
			wantAbsent: []string{"Danger"},
		},
		{
			name:    "leftover /migration with a later offset",
			changes: []string{copyDone},
			want:    []string{"Danger: /migration was left behind"},
		},
		{
			name:      "controller epoch too low (KAFKA-20488)",
			changes:   []string{"/controller_epoch 1"},
			wantKnown: true,
			want: []string{
				"Danger: The controller can't change some partitions now",
				"Go back:  a broker is the controller, but its epoch is too low",
				"Next: run kstate migrate back",
			},
			wantAbsent: []string{"nothing to go back"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			status := StatusOf(observationWith(t, tt.changes...))
			var b strings.Builder
			if err := status.WriteText(&b, time.Time{}); err != nil {
				t.Fatal(err)
			}
			text := b.String()

			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
			if got := status.Known(); got != tt.wantKnown {
				t.Errorf("Known() = %t, want %t:\n%s", got, tt.wantKnown, text)
			}
		})
	}
}

func TestGoodVerdictCarriesItsConditions(t *testing.T) {
	tests := []struct {
		findingKinds []string
		hasFiles     bool
		want         string
	}{
		{want: "The migration goes through."},
		{hasFiles: true, want: "The migration goes through if Kafka accepts these files."},
		{
			findingKinds: []string{"setting-differs"},
			hasFiles:     true,
			want:         "If Kafka accepts these files, the migration would succeed, but change how the cluster behaves.",
		},
		{
			findingKinds: []string{"voter-port-differs"},
			hasFiles:     true,
			want:         "The migration would succeed only if the nodes reach the controllers, and Kafka accepts these files.",
		},
	}
	for _, tt := range tests {
		report := &Report{Outcome: GoesThrough}
		for _, kind := range tt.findingKinds {
			report.Findings = append(report.Findings, Finding{Kind: kind})
		}
		report.OnlyIf = unverifiedConditions(report.Findings, tt.hasFiles)

		if got := report.outcomeText(); got != tt.want {
			t.Errorf("got the verdict %q, want %q", got, tt.want)
		}
	}
}
