package engine

import (
	"errors"
	"reflect"
	"unsafe"

	"kstate/internal/util/cow"
	"kstate/model"
)

// This file fills the engine's structs with arbitrary non-zero values, so that TestForkCopiesEveryField can
// tell a copied field from a forgotten one. The filled engine can't run.

// fillZeroFields gives content to each field that is zero or an empty map.
func fillZeroFields(structPointer any) {
	for _, field := range reflect.ValueOf(structPointer).Elem().Fields() {
		// Go through the field's address, because reflect won't set an unexported field.
		field = reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()

		isEmptyMap := field.Kind() == reflect.Map && field.Len() == 0
		switch {
		case isPart(field.Type()): // a component such as the controller, which New has already half filled
			fillZeroFields(field.Addr().Interface())
		case field.IsZero() || isEmptyMap:
			field.Set(nonZeroValue(field.Type()))
		}
	}
}

// nonZeroValue returns a non-zero value of the given type, or the zero value if it doesn't know how.
func nonZeroValue(typ reflect.Type) reflect.Value {
	value := reflect.New(typ).Elem()
	switch typ.Kind() {
	case reflect.Bool:
		value.SetBool(true)
	case reflect.Int, reflect.Int32, reflect.Int64:
		value.SetInt(1)
	case reflect.Uint8, reflect.Uint64:
		value.SetUint(1)
	case reflect.String:
		value.SetString("x")
	case reflect.Map:
		value.Set(reflect.MakeMap(typ))
		value.SetMapIndex(reflect.Zero(typ.Key()), nonZeroValue(typ.Elem()))
	case reflect.Slice:
		value.Set(reflect.Append(value, nonZeroValue(typ.Elem())))
	case reflect.Pointer:
		value.Set(reflect.New(typ.Elem()))
		if typ.Elem().Kind() == reflect.Struct {
			fillStruct(value.Elem())
		}
	case reflect.Struct:
		fillStruct(value)
	case reflect.Interface:
		if sample, ok := sampleImplementations[typ]; ok {
			value.Set(reflect.ValueOf(sample))
		}
	}
	return value
}

// sampleImplementations has a value for each interface type among the engine's fields.
var sampleImplementations = map[reflect.Type]any{
	reflect.TypeFor[error]():          errors.New("x"),
	reflect.TypeFor[model.Request]():  &model.ElectLeaders{},
	reflect.TypeFor[model.Response](): &model.CreateTopicsResponse{},
	reflect.TypeFor[model.Event]():    &model.Startup{},
	reflect.TypeFor[model.Step]():     &model.Log{},
}

// fillStruct fills a copy-on-write map, or a struct that this package declares. It leaves others zero.
func fillStruct(value reflect.Value) {
	const generation = 0 // that of an engine that has never been forked
	switch pointer := value.Addr().Interface().(type) {
	case *cow.Map[struct{}]:
		cow.Put(pointer, generation, "x", struct{}{})
	case *cow.Map[*cachedTopic]:
		topic := &cachedTopic{}
		fillZeroFields(topic)
		cow.Put(pointer, generation, "x", topic)
	case *coroutine:
		// A coroutine is a running call stack, which no fork copies.
	default:
		if value.Type().PkgPath() == reflect.TypeFor[Engine]().PkgPath() {
			fillZeroFields(pointer)
		}
	}
}
