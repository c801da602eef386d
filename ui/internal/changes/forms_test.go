package changes

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/dialogtest"
)

func TestFormsRejectInvalidInput(t *testing.T) {
	tests := []struct {
		name     string
		form     dialog.Opener
		selected model.Subject
		keys     []string // "=x" types x
		want     string   // on the screen
	}{
		{
			name: "create with illegal name",
			form: NewCreateTopic,
			keys: []string{"=sp ace", "enter"},
			want: "sp ace",
		},
		{
			name: "create existing topic",
			form: NewCreateTopic,
			keys: []string{"=orders", "enter"},
			want: "topic orders already exists",
		},
		{
			name: "create without partitions",
			form: NewCreateTopic,
			keys: []string{"=a", "tab", "ctrl+u", "=0", "enter"},
			want: "partitions must be a number of at least 1",
		},
		{
			name: "create with bad factor",
			form: NewCreateTopic,
			keys: []string{"=a", "tab", "tab", "ctrl+u", "=x", "enter"},
			want: "replication factor must be a number",
		},
		{
			name: "create with repeated replica",
			form: NewCreateTopic,
			keys: []string{"=a", "tab", "tab", "tab", "=1,1", "enter"},
			want: "broker 1 appears twice in 1,1",
		},
		{
			name: "create with uneven replicas",
			form: NewCreateTopic,
			keys: []string{"=a", "tab", "tab", "tab", "=1,2;3", "enter"},
			want: "all need the same",
		},
		{
			name: "create with bad config",
			form: NewCreateTopic,
			keys: []string{"=a", "up", "=novalue", "enter"},
			want: "is not key=value",
		},

		{
			name: "add to unknown topic",
			form: NewAddPartitions,
			keys: []string{"=nope", "enter"},
			want: "there is no topic nope",
		},
		{
			name:     "add no partitions",
			form:     NewAddPartitions,
			selected: orders,
			keys:     []string{"ctrl+u", "=3", "enter"},
			want:     "number of at least 4",
		},

		{
			name: "reassign bad name",
			form: NewReassign,
			keys: []string{"=nope", "enter"},
			want: "is not a partition",
		},
		{
			name: "reassign unknown partition",
			form: NewReassign,
			keys: []string{"=orders-9", "tab", "=1", "enter"},
			want: "there is no partition orders-9",
		},
		{
			name: "reassign to no brokers",
			form: NewReassign,
			keys: []string{"=orders-0", "enter", "enter"},
			want: "enter the brokers",
		},
		{
			name: "reassign to bad ID",
			form: NewReassign,
			keys: []string{"=orders-0", "tab", "=1,x", "enter"},
			want: "is not a broker id",
		},

		{
			name: "kill unknown broker",
			form: NewKillForm,
			keys: []string{"=9", "enter"},
			want: "there is no broker 9",
		},
		{
			name: "kill bad ID",
			form: NewKillForm,
			keys: []string{"=x", "enter"},
			want: "is not a broker id",
		},
		{
			name: "start running broker",
			form: NewStartForm,
			keys: []string{"ctrl+u", "=1", "enter"},
			want: "broker 1 is up",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := open(tt.form, sample.LabFrame(), tt.selected)
			for _, key := range tt.keys {
				if text, isText := strings.CutPrefix(key, "="); isText {
					s.Type(text)
				} else {
					s.Press(key)
				}
			}

			dialogtest.CheckContains(t, tt.name, s.Text(), tt.want)
			dialogtest.CheckNothingSent(t, s.Commands)

			s.Press("esc")
			dialogtest.CheckDialogsOpen(t, s, 0)
		})
	}
}

func TestYConfirmsTypedBrokerID(t *testing.T) {
	s := open(NewKillForm, sample.LabFrame(), nothing).Type("2").Press("y")

	if got, want := s.LastCommand(), (command.KillBroker{Broker: 2}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestYIsPlainLetterInBrokerSearch(t *testing.T) {
	s := open(NewKillForm, sample.LabFrame(), nothing).Type("sydney")
	dialogtest.CheckContains(t, "the form", s.Text(), "sydney", "enter continue")
}

// During a failover, the controller knows no topics. A picker that opens then must fill when they have
// been read. After that, it must not move the rows from which the operator is choosing.
func TestPickerOpenedDuringFailoverFillsOnce(t *testing.T) {
	forms := map[string]dialog.Opener{
		"delete":         newDeleteForm,
		"add partitions": NewAddPartitions,
		"reassign":       NewReassign,
	}
	for name, newForm := range forms {
		for _, typed := range []string{"", "ord"} {
			t.Run(name+"/"+typed, func(t *testing.T) {
				failover := sample.LabFrame()
				failover.View = model.NewCluster().Freeze()
				s := open(newForm, failover, nothing).Type(typed)
				dialogtest.CheckContains(t, "before the topics are read", s.Text(), "no matches")

				s.SetFrame(sample.LabFrame())
				dialogtest.CheckContains(t, "after the topics are read", s.Text(), "orders")
				dialogtest.CheckOmits(t, "after the topics are read", s.Text(), "no matches")

				cluster := sample.Cluster()
				sample.AddTopic(cluster, "accord", []int32{1}) // this name also matches "ord"
				later := sample.LabFrame()
				later.View = cluster.Freeze()
				s.SetFrame(later)
				dialogtest.CheckOmits(t, "after a topic is created", s.Text(), "accord")
			})
		}
	}
}

func TestFormsRejectUnknownBrokerInReplicas(t *testing.T) {
	const want = "there is no broker 88 (brokers: 1,2,3"

	create := open(NewCreateTopic, sample.LabFrame(), nothing)
	create.Type("new").Press("tab", "tab", "tab").Type("1,88").Press("enter")
	dialogtest.CheckContains(t, "create", create.Text(), want)
	dialogtest.CheckNothingSent(t, create.Commands)

	reassign := open(NewReassign, sample.LabFrame(), clicks0).Retype("2,88").Press("enter")
	dialogtest.CheckContains(t, "reassign", reassign.Text(), want)
	dialogtest.CheckNothingSent(t, reassign.Commands)
}

func TestEnterInEmptyFormKeepsListOfChoices(t *testing.T) {
	tests := []struct {
		name                  string
		form                  dialog.Opener
		keys, wantFirstChoice string
	}{
		{"reassign", NewReassign, "enter", "clicks-0"},
		{"reassign, from the second field", NewReassign, "tab enter", "clicks-0"},
		{"delete", newDeleteForm, "enter", "clicks"},
		{"add partitions", NewAddPartitions, "enter", "clicks"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := open(tt.form, sample.LabFrame(), nothing).Press(strings.Fields(tt.keys)...)

			dialogtest.CheckContains(t, "the form", s.Text(),
				"type one, or choose below", "Type to filter", tt.wantFirstChoice)
			dialogtest.CheckNothingSent(t, s.Commands)

			// The first choice is now selected, and tab takes it.
			form := s.Top().(*dialog.Form)
			s.Press("tab")
			if got := form.Fields[0].Input.Value(); got != tt.wantFirstChoice {
				t.Errorf("after tab, got %q in the first field, want %q", got, tt.wantFirstChoice)
			}
		})
	}
}
