package znode

// This file holds the part of the JSON parser that reads arrays and objects.

// maxJSONDepth is Jackson's StreamReadConstraints.DEFAULT_MAX_DEPTH.
const maxJSONDepth = 1000

// enterNested consumes the opening bracket of an array or object, and any white space after it.
func (p *jsonParser) enterNested() *jsonSyntaxError {
	p.depth++
	if p.depth > maxJSONDepth {
		return p.errorf("nested deeper than %d", maxJSONDepth)
	}

	p.pos++
	p.skipSpace()
	return nil
}

func (p *jsonParser) leaveNested() { p.depth-- }

func (p *jsonParser) parseArray(n *jsonNode) *jsonSyntaxError {
	n.kind = jsonArray
	if err := p.enterNested(); err != nil {
		return err
	}
	defer p.leaveNested()
	if p.accept(']') {
		return nil
	}

	for {
		n.children = append(n.children, jsonNode{})
		element := &n.children[len(n.children)-1]
		if err := p.parseValue(element); err != nil {
			return err
		}

		p.skipSpace()
		if p.accept(']') {
			return nil
		}
		if !p.accept(',') {
			return p.errorf("expected ',' or ']', found %s", p.describeNext())
		}
		p.skipSpace()
	}
}

func (p *jsonParser) parseObject(n *jsonNode) *jsonSyntaxError {
	n.kind = jsonObject
	if err := p.enterNested(); err != nil {
		return err
	}
	defer p.leaveNested()
	if p.accept('}') {
		return nil
	}

	builder := jsonObjectBuilder{object: n}
	for {
		key, err := p.parseKey()
		if err != nil {
			return err
		}
		var value jsonNode
		if err := p.parseValue(&value); err != nil {
			return err
		}

		if p.keepDuplicateKeys {
			builder.add(key, value)
		} else {
			builder.set(key, value)
		}

		p.skipSpace()
		if p.accept('}') {
			return nil
		}
		if !p.accept(',') {
			return p.errorf("expected ',' or '}', found %s", p.describeNext())
		}
		p.skipSpace()
	}
}

// parseKey parses the name of an object's field and consumes everything up to the field's value.
func (p *jsonParser) parseKey() (string, *jsonSyntaxError) {
	if p.peek() != '"' {
		return "", p.errorf("expected a field name, found %s", p.describeNext())
	}
	key, err := p.parseString()
	if err != nil {
		return "", err
	}

	p.skipSpace()
	if !p.accept(':') {
		return "", p.errorf("expected ':', found %s", p.describeNext())
	}
	p.skipSpace()
	return key, nil
}

// A jsonObjectBuilder adds fields to an object. It finds repeated keys by linear search in a small
// object, and with a map in a large one, such as the partitions of a big topic.
type jsonObjectBuilder struct {
	object    *jsonNode
	positions map[string]int // index of each key in object.keys; built when the object becomes large
}

// largeJSONObjectKeys is the number of keys from which an object counts as large.
const largeJSONObjectKeys = 16

// add appends a field, even if its key is already present.
func (b *jsonObjectBuilder) add(key string, value jsonNode) {
	b.object.keys = append(b.object.keys, key)
	b.object.children = append(b.object.children, value)
}

// set appends a field or, if its key is already present, replaces the value in place.
func (b *jsonObjectBuilder) set(key string, value jsonNode) {
	if len(b.object.keys) < largeJSONObjectKeys {
		if existing := b.object.get(key); existing != nil {
			*existing = value
			return
		}
		b.add(key, value)
		return
	}

	if b.positions == nil {
		b.positions = make(map[string]int, 4*largeJSONObjectKeys)
		for i, existingKey := range b.object.keys {
			b.positions[existingKey] = i
		}
	}

	if i, ok := b.positions[key]; ok {
		b.object.children[i] = value
		return
	}
	b.positions[key] = len(b.object.keys)
	b.add(key, value)
}
