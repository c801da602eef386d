package script

import (
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/model"
)

// verbs maps the first word of a statement to the function that reads the rest.
var verbs = map[string]func(*tokens) Statement{
	"expect": parseExpect,
	"wait": func(t *tokens) Statement {
		if t.accept("idle") {
			return &Wait{Idle: true}
		}
		return &Wait{For: t.duration(time.Minute)}
	},
	"pause":    act(func(*tokens) model.Command { return model.Pause{} }),
	"continue": act(func(*tokens) model.Command { return model.Continue{} }),
	"step":     act(stepBy),
	"until": act(func(t *tokens) model.Command {
		return model.RunUntil{Step: model.Pattern(t.text("a part of the step's text"))}
	}),
	"fault": act(func(t *tokens) model.Command { return model.InjectFault{Fault: fault(t)} }),
	"clear": act(func(t *tokens) model.Command { t.expect("faults"); return model.ClearFault{} }),
	"release": act(func(t *tokens) model.Command {
		t.expect("answers")
		if !t.accept("of") {
			return model.ReleaseAnswers{Broker: model.AnyBroker}
		}
		t.expect("broker")
		return model.ReleaseAnswers{Broker: t.broker()}
	}),
}

func act(of func(*tokens) model.Command) func(*tokens) Statement {
	return func(t *tokens) Statement { return &Act{of(t)} }
}

// parseStatement reads one statement. It returns nil if there is an error.
func parseStatement(t *tokens) Statement {
	words := slices.AppendSeq(append(Actions(), "say"), maps.Keys(verbs))
	slices.Sort(words)
	verb := t.oneOf(words...)
	if of := verbs[verb]; of != nil {
		return of(t)
	}
	if of := actions[verb]; of != nil {
		return &Act{of(t)}
	}
	return nil
}

func stepBy(t *tokens) model.Command {
	grains := map[string]model.Grain{"event": model.EventGrain, "batch": model.BatchGrain, "transition": model.TransitionGrain, "phase": model.PhaseGrain, "note": model.NoteGrain, "io": model.IOGrain}
	return model.StepBy{Grain: grains[t.oneOf("event", "batch", "phase", "transition", "note", "io")]}
}

// actions are the commands that change the cluster.
var actions = map[string]func(*tokens) model.Command{
	"kill":  func(t *tokens) model.Command { t.expect("broker"); return model.KillBroker{Broker: t.broker()} },
	"start": start,
	"shut": func(t *tokens) model.Command {
		t.expect("down", "broker")
		return model.ShutDownBroker{Broker: t.broker()}
	},
	"create":   func(t *tokens) model.Command { t.expect("topic"); return parseTopic(t) },
	"grow":     grow,
	"delete":   deleteWhat,
	"reassign": reassign,
	"cancel": func(t *tokens) model.Command {
		t.expect("reassignment", "of")
		return model.Reassign{TopicPartition: t.partition(), Cancel: true}
	},
	"elect": elect,
	"write": func(t *tokens) model.Command {
		t.expect("znode")
		return model.WriteZnode{Path: t.path(), Data: []byte(t.textOrEmpty(`its data in quotes; "" is empty`))}
	},
	"fail": func(t *tokens) model.Command {
		t.expect("log", "dir", "of", "broker")
		c := model.FailLogDir{Broker: t.broker()}
		if t.err == nil && t.next < len(t.words) {
			c.Dir = t.text("the path of a log directory")
		}
		return c
	},
	"repair": func(t *tokens) model.Command {
		t.expect("log", "dirs", "of", "broker")
		return model.RepairLogDirs{Broker: t.broker()}
	},
	"cut": func(t *tokens) model.Command {
		t.expect("broker")
		c := model.CutBroker{Broker: t.broker()}
		t.expect("from")
		c.From = model.Side(t.oneOf(string(model.ZooKeeperSide), string(model.ControllerSide)))
		return c
	},
	"fill":    fill,
	"produce": produce,
	"heal":    func(t *tokens) model.Command { t.expect("broker"); return model.HealBroker{Broker: t.broker()} },
	"make": func(t *tokens) model.Command {
		t.expect("broker")
		c := model.SetBehavior{Broker: t.broker()}
		c.Behavior = model.Behavior(t.oneOf(toStrings(model.Behaviors)...))
		return c
	},
	"expire": func(t *tokens) model.Command {
		t.expect("session", "of")
		if t.oneOf("broker", "controller") == "broker" {
			return model.ExpireSession{Broker: t.broker()}
		}
		return model.ExpireSession{Broker: -1}
	},
	"rival": func(t *tokens) model.Command {
		if t.oneOf("takes", "leaves") == "leaves" {
			return model.RivalLeaves{}
		}
		t.expect("over")
		return model.RivalTakesOver{}
	},
	"move": func(t *tokens) model.Command { t.expect("controller"); return model.MoveController{} },
	"restart": func(t *tokens) model.Command {
		if t.oneOf("controller", "broker") == "broker" {
			return model.RestartBroker{Broker: t.broker()}
		}
		return model.RestartController{}
	},
	"set": func(t *tokens) model.Command {
		return ofTopic(t, model.ChangeSetting{Name: t.text("the name of a setting"), Value: t.text("its value")})
	},
	"unset": func(t *tokens) model.Command {
		return ofTopic(t, model.ChangeSetting{Name: t.text("the name of a setting"), Unset: true})
	},
}

// Actions returns the verbs of the statements that change the cluster, in alphabetical order.
func Actions() []string { return slices.Sorted(maps.Keys(actions)) }

func toStrings[S ~string](list []S) []string {
	var out []string
	for _, s := range list {
		out = append(out, string(s))
	}
	return out
}

func ofTopic(t *tokens, c model.ChangeSetting) model.Command {
	if t.accept("of") {
		t.expect("topic")
		c.Topic = t.topic()
	}
	return c
}

func start(t *tokens) model.Command {
	if t.accept("new") {
		t.expect("broker")
		return model.StartBroker{Broker: -1}
	}
	t.expect("broker")
	return model.StartBroker{Broker: t.broker()}
}

func grow(t *tokens) model.Command {
	t.expect("topic")
	c := model.AddPartitions{Topic: t.topic()}
	t.expect("to")
	c.Total = t.number("the total number of partitions", 1, 10000)
	return c
}

func fill(t *tokens) model.Command {
	t.expect("disk", "of", "broker")
	c := model.FillDisk{Broker: t.broker()}
	t.expect("to")
	c.Percent = parseWord(t, "a share like 97%", func(s string) (int, error) {
		digits, percent := strings.CutSuffix(s, "%")
		n, err := strconv.Atoi(digits)
		if !percent || err != nil || n < 0 || n > 100 {
			return 0, errors.New("from 0% to 100%")
		}
		return n, nil
	})
	return c
}

func produce(t *tokens) model.Command {
	c := model.Produce{Records: t.number("how many records", 1, maxRecords), Size: model.DefaultRecordSize}
	t.expect("to")
	c.TopicPartition = t.partition()
	if t.accept("size") {
		c.Size = t.number("the bytes of one record", 1, 1<<20)
	}
	return c
}

func deleteWhat(t *tokens) model.Command {
	if t.oneOf("topic", "znode") == "znode" {
		return model.WriteZnode{Path: t.path(), Delete: true}
	}
	return model.DeleteTopic{Topic: t.topic()}
}

func reassign(t *tokens) model.Command {
	c := model.Reassign{TopicPartition: t.partition()}
	t.expect("to")
	c.Target = t.ids()
	return c
}

func elect(t *tokens) model.Command {
	var words []string
	for _, s := range model.Strategies {
		words = append(words, s.String())
	}
	var c model.RunElection
	if w := t.oneOf(words...); w != "" {
		c.Strategy, _ = model.ParseStrategy(w)
	}
	switch t.oneOf("all", "topic", "partition", "broker") {
	case "topic":
		c.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: t.topic()}
	case "partition":
		tp := t.partition()
		c.Scope.Subject = model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}
	case "broker":
		c.Scope.Subject = model.Subject{Kind: model.BrokerSubject, Broker: t.broker()}
	}
	return c
}

var requestKinds = map[string]model.RequestKind{"LeaderAndIsr": model.LeaderAndIsrKind, "UpdateMetadata": model.UpdateMetadataKind, "StopReplica": model.StopReplicaKind, "request": 0}

// fault reads when a fault strikes, and what it does.
func fault(t *tokens) model.Fault {
	f := model.Fault{Match: model.FaultMatch{Nth: 1}}
	if t.accept("every") {
		f.Match.Nth = model.EveryTime
	} else if n, ok := ordinal(t.peek()); ok {
		t.next++
		f.Match.Nth = n
	}
	kind := t.oneOf(append(append(toStrings(model.OpMatches), slices.Sorted(maps.Keys(requestKinds))...), "step")...)
	request, isRequest := requestKinds[kind]
	m := &f.Match
	switch {
	case kind == "":
	case kind == "step":
		m.At, m.Text = model.AtStep, model.Pattern(t.text("a part of the step's text"))
	case isRequest:
		m.Request = request
		if m.At = model.AtAnswer; t.oneOf("answered", "to") == "to" {
			m.At = model.AtSend
		} else {
			t.expect("by")
		}
		m.Broker = model.AnyBroker
		if !t.accept("any") {
			t.expect("broker")
			m.Broker = t.broker()
		} else {
			t.expect("broker")
		}
	default:
		m.At, m.Op, m.Path = model.AtOp, model.OpMatch(kind), model.Pattern(t.text("a path, in which * is anything"))
	}
	at := t.next
	f.Effect = effect(t, m.At)
	if t.err == nil {
		if err := f.Check(); err != nil {
			t.fail(at, "what can be: "+err.Error())
		}
	}
	return f
}

// ordinal reads 1st, 2nd, 3rd and so on.
func ordinal(s string) (int, bool) {
	if len(s) < 3 {
		return 0, false
	}
	n, err := strconv.Atoi(s[:len(s)-2])
	if err != nil || n < 1 || n > math.MaxInt32 || model.Ordinal(n) != s {
		return 0, false
	}
	return n, true
}

func effect(t *tokens, at model.FaultPoint) (e model.FaultEffect) {
	effects := map[model.FaultPoint][]string{model.AtOp: {"answers", "fence", "leaves", "lost", "session", "do"},
		model.AtAnswer: {"dropped", "delayed", "held", "error", "do"}, model.AtSend: {"do"}, model.AtStep: {"do"}}[at]
	if effects == nil {
		return e
	}
	switch t.oneOf(effects...) {
	case "answers":
		e.Kind = model.AnswerCode
		var codes []string
		for _, c := range model.FaultCodes {
			codes = append(codes, c.String())
		}
		if name := t.oneOf(codes...); name != "" {
			e.Code, _ = model.ParseCode(name)
		}
	case "fence":
		t.expect("fails")
		e.Kind = model.FenceFails
	case "leaves":
		t.expect("batch")
		t.expect("dirty")
		e.Kind = model.LeavesDirty
	case "lost":
		if e.Kind = model.LostBefore; t.oneOf("before", "after") == "after" {
			e.Kind = model.LostAfter
		}
	case "session":
		t.expect("expires")
		e.Kind = model.ExpiresSession
	case "dropped":
		e.Kind = model.DropAnswer
	case "delayed":
		e.Kind, e.Millis = model.DelayAnswer, t.duration(time.Minute).Milliseconds()
	case "held":
		e.Kind = model.HoldAnswer
	case "error":
		e.Kind = model.ErrorAnswer
		e.Error = parseWord(t, "an error of Kafka's protocol", model.ParseKafkaError)
		if t.err == nil && e.Error == model.ErrNone {
			t.fail(t.next-1, "an error of Kafka's protocol, which NONE is not")
		}
	case "do":
		e.Kind, e.Do = model.DoFirst, faultAction(t)
	}
	return e
}

// faultAction reads an action that a fault may carry out.
func faultAction(t *tokens) model.Command {
	at := t.next
	verb := t.oneOf("kill", "fail", "cut", "heal", "make", "expire", "write", "delete", "rival", "move")
	if verb == "" {
		return nil
	}
	c := actions[verb](t)
	if t.err == nil && !model.CanBeFault(c) {
		t.fail(at, "an action that is done at once")
	}
	return c
}
