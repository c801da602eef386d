package runner

import (
	"fmt"
	"slices"

	"kstate/internal/admin"
	"kstate/internal/explain"
	"kstate/internal/tree"
	"kstate/internal/whatif"
	"kstate/model"
	"kstate/zkwatch"
)

const namesShown = 12

const goesOn = "a controller works afterwards"

// foresee lets a planned change happen on a copy of the cluster, and adds to the plan what is
// wrong afterwards. A change is refused if no controller would work any more, or if a move
// would leave a partition without a replica that is up.
func (a *Administrator) foresee(p *admin.Plan) error {
	f, err := a.concerned(p)
	if err != nil {
		return err
	}
	if enable := a.Planner.Settings.DeleteTopicEnable; enable != nil {
		f.Config.DeleteTopicEnable = *enable
	}
	if wrote(p, model.OpDelete, model.ControllerPath) {
		s := tree.SurveyFile(f)
		if err := succession(p, f, s); err != nil || p.Refused() != "" {
			return err
		}
		unsettled := whatif.Unsettled(s)
		f = f.OnlyTopics(func(topic string) bool { return unsettled[topic] })
	}
	now, err := whatif.Now(f)
	if err != nil {
		p.Notes = append(p.Notes, fmt.Sprintf("kstate could not try this on a copy, because nobody can tell what the controller does: %v", err))
		return nil
	}
	defer now.Close()
	after := now.Fork()
	defer after.Close()
	if p.Ask != nil {
		_, err = after.Ask(p.Ask)
	} else {
		err = after.Write(writesOf(p))
	}
	if err != nil {
		return err
	}
	judge(p, now, after)
	return nil
}

// wrote tells whether a plan writes that.
func wrote(p *admin.Plan, kind model.OpKind, path string) bool {
	return slices.ContainsFunc(p.Writes, func(w model.PlannedWrite) bool { return w.Op.Kind == kind && w.Op.Path == path })
}

func writesOf(p *admin.Plan) []model.Op {
	var ops []model.Op
	for i := range p.Writes {
		ops = append(ops, p.Writes[i].Op)
	}
	return ops
}

// judge adds to a plan what has become of the cluster.
func judge(p *admin.Plan, now, after *whatif.Copy) {
	d := whatif.Compare(now, after)
	if d.NoController != nil {
		p.Check(goesOn, false, "no other broker can become the controller: "+d.NoController.Error())
		return
	}
	if _, moves := p.Ask.(*model.AlterPartitionReassignments); moves && len(d.Offline) > 0 {
		p.Check("each partition keeps a leader", false, "the only replica in sync would be removed from "+model.FirstOf(d.Offline, namesShown, ", "))
		return
	}
	p.Check(goesOn, true, "tried on a copy")
	if len(d.Lost) > 0 {
		p.Warnings = append(p.Warnings, "leaders are elected that are not in sync, and records are LOST: "+model.FirstOf(d.Lost, namesShown, ", "))
	}
	if len(d.Online) > 0 {
		p.Expect = append(p.Expect, "these partitions get a leader: "+model.FirstOf(d.Online, namesShown, ", "))
	}
	for _, topic := range d.Gone {
		switch marker := model.DeleteTopicPath(topic); {
		case wrote(p, model.OpCreate, marker):
			p.Expect = append(p.Expect, "nothing holds the deletion up")
		case wrote(p, model.OpDelete, marker):
			p.Warnings = append(p.Warnings, "nothing holds the deletion of "+topic+" up: it may be over before you cancel it")
		default:
			p.Warnings = append(p.Warnings, "a deletion that was waiting goes on: "+topic+" is deleted")
		}
	}
	said := map[string]bool{}
	for _, name := range append(whatif.Names(d.Lost), whatif.Names(d.Online)...) {
		said[name] = true
	}
	findings := func(c *whatif.Copy) []model.Finding {
		return slices.DeleteFunc(explain.Findings(tree.SurveyFile(c.File()), nil, nil), func(f model.Finding) bool {
			return said[f.Partition] || f.Kind == "controller-not-registered" // the lab's controller is no broker
		})
	}
	for _, text := range explain.News(findings(now), findings(after), namesShown) {
		p.Warnings = append(p.Warnings, "afterwards, "+text)
	}
}

// mostTopics is on how many topics a change is tried.
const mostTopics = 100

// concerned reads the part of the cluster that a change concerns.
func (a *Administrator) concerned(p *admin.Plan) (*tree.File, error) {
	if all := len(p.Topics); all > mostTopics {
		p.Topics = p.Topics[:mostTopics]
		p.Notes = append(p.Notes, fmt.Sprintf("kstate has tried this on a copy of the first %d of %d topics", mostTopics, all))
	}
	few := len(p.Topics) > 0
	var f *tree.File
	if a.Saved != nil {
		saved := *a.Saved
		f = &saved
	} else {
		paths := zkwatch.DefaultPaths()
		if few {
			paths = slices.DeleteFunc(paths, func(path string) bool { return path == model.BrokersPath || path == model.ConfigTopicsPath })
			paths = append(paths, model.BrokerIDsPath)
			for _, topic := range p.Topics {
				paths = append(paths, model.TopicPath(topic), model.TopicConfigPath(topic))
			}
		}
		var err error
		if f, err = ReadFile(a.Ctx, a.Conn, paths, nil); err != nil {
			return nil, err
		}
	}
	if few {
		f = f.OnlyTopics(func(topic string) bool { return slices.Contains(p.Topics, topic) })
	}
	return f, nil
}

// succession looks at a change that makes another broker the controller. It is refused if none
// can start. What a new controller breaks is a warning.
func succession(p *admin.Plan, f *tree.File, s *tree.Survey) error {
	stops, err := whatif.Stops(f, s)
	if err != nil {
		return err
	}
	var harm []string
	for _, x := range explain.Findings(s, nil, stops) {
		switch x.Kind {
		case "controller-cannot-start":
			p.Check(goesOn, false, x.Text)
			return nil
		case "topic-id-missing", "topic-znode-will-be-overwritten":
			harm = append(harm, x.Text)
		}
	}
	p.Warnings = append(p.Warnings, harm[:min(len(harm), namesShown)]...)
	if more := len(harm) - namesShown; more > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("and %d more like these: kstate audit lists them", more))
	}
	return nil
}
