package io.mq.core.filter;

import io.mq.core.filter.Term.ValueType;
import io.mq.core.filter.Tokens.Kind;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Parses a filter into an expression tree, and rejects operands whose type can never match their operator.
 *
 * <pre>
 * or        = and {OR and}
 * and       = not {AND not}
 * not       = NOT not | predicate
 * predicate = sum [comparator sum | IS [NOT] NULL | [NOT] (BETWEEN sum AND sum | IN list | LIKE text [ESCAPE text])]
 * sum       = product {(+ | -) product}
 * product   = signed {(* | /) signed}
 * signed    = (+ | -) signed | literal | name | ( or )
 * </pre>
 *
 * Filters are stored as text, so later versions must accept every filter that this parser accepts.
 */
final class Parser {

    /**
     * The maximum nesting depth, which is enough for real filters and prevents a stack overflow. A chain such as
     * {@code a OR b OR c} is parsed in a loop and adds no depth.
     */
    private static final int DEPTH_MAX = 32;

    private static final Map<String, IntPredicate> ORDERS = Map.of(
            "<", order -> order < 0, "<=", order -> order <= 0, ">", order -> order > 0, ">=", order -> order >= 0);

    /** An upper estimate of the heap that one token, or one character of a LIKE pattern, adds to the tree. */
    private static final int NODE_HEAP_BYTES = 112;

    private final Tokens tokens;
    private final boolean isStrict;

    /** Null unless the filter belongs to a search. */
    private final SearchNames searchNames;

    /** The number of names parsed so far. */
    private int names;

    /** The path with {@code [*]} in the predicate that is being parsed, or null. */
    private SearchNames.Element element;

    private int patternChars;
    private boolean usesAttempt;
    private int depth;

    /**
     * Whether the filter contains a subtraction so far. If so, type errors suggest quoting hyphenated names, because an
     * unquoted {@code content-type} is parsed as {@code content} minus {@code type}.
     */
    private boolean subtracted;

    Parser(String field, String text, boolean isStrict, SearchNames searchNames) {
        this.tokens = new Tokens(field, text, isStrict, searchNames != null);
        this.searchNames = searchNames;
        this.isStrict = isStrict;
    }

    int heapBytes() {
        return (tokens.count() + patternChars) * NODE_HEAP_BYTES;
    }

    int cost() {
        return tokens.cost();
    }

    boolean usesAttempt() {
        return usesAttempt;
    }

    Expression parse() {
        Term whole = or();
        if (tokens.kind() != Kind.END) {
            throw tokens.refusal(tokens.place(), "expected an operator such as AND or OR, or the end");
        }
        return require(ValueType.CONDITION, whole);
    }

    private Term or() {
        return junction("OR", () -> junction("AND", this::not));
    }

    private Term junction(String operator, Supplier<Term> operand) {
        Term first = operand.get();
        if (!tokens.isAt(operator)) {
            return first;
        }
        boolean isOr = operator.equals("OR");
        List<Expression> parts = new ArrayList<>(List.of(require(ValueType.CONDITION, first)));
        for (int cost = tokens.cost(); tokens.tryTake(operator); cost = tokens.cost()) {
            Expression part = require(ValueType.CONDITION, operand.get());
            if (isOr && parts.getLast() instanceof Equalities chain && chain.tryAdd(part)) {
                tokens.resetCost(cost);
            } else {
                parts.add(part);
            }
        }
        return new Term(ValueType.CONDITION, first.place(), parts.size() == 1 ? parts.get(0) : decidedBy(isOr, parts));
    }

    /**
     * Builds an OR or an AND with three-valued logic. {@code decisive} is true for OR and false for AND. One operand
     * with that value determines the result, even if other operands are unknown.
     */
    private static Expression decidedBy(boolean decisive, List<Expression> parts) {
        return message -> {
            Boolean result = !decisive;
            for (Expression part : parts) {
                Boolean truth = Values.truth(part.of(message));
                if (truth == null) {
                    result = null;
                } else if (truth == decisive) {
                    return truth;
                }
            }
            return result;
        };
    }

    private Term not() {
        int place = tokens.place();
        if (tokens.tryTake("NOT")) {
            return new Term(
                    ValueType.CONDITION, place, negatedIf(true, require(ValueType.CONDITION, nested(this::not))));
        }
        return predicate(place);
    }

    private Term predicate(int place) {
        SearchNames.Element outer = element;
        element = null;
        int namesBefore = names;
        Term left = sum();
        Expression predicate = predicateOf(left);
        if (element != null) {
            // A second name would be evaluated once per element, at a cost that is quadratic in the message size.
            if (predicate == null || names > namesBefore + 1) {
                throw tokens.refusal(place, "compare a path with [*] to a literal, as in items[*].price > 100");
            }
            predicate = element.any(predicate);
        }
        element = outer;
        return predicate == null ? left : new Term(ValueType.CONDITION, place, predicate);
    }

    private static Expression negatedIf(boolean negated, Expression condition) {
        return negated ? message -> Values.not(condition.of(message)) : condition;
    }

    /** Parses the predicate that follows {@code left}, or returns null if there is none. */
    private Expression predicateOf(Term left) {
        if (tokens.isAt("=") || tokens.isAt("<>") || tokens.isAt("!=")) {
            return equality(left, tokens.take().equals("="), sum());
        }
        if (ORDERS.keySet().stream().anyMatch(tokens::isAt)) {
            return order(left, tokens.take(), sum());
        }
        if (tokens.tryTake("IS")) {
            requireNameIfStrict(left);
            boolean present = tokens.tryTake("NOT");
            tokens.expect("NULL");
            // Reject arithmetic here. Otherwise `trace-id IS NULL` would parse as a subtraction and match every
            // message.
            if (left.value() instanceof Calculation) {
                require(ValueType.ANY, left);
            }
            return message -> (left.value().of(message) != null) == present;
        }
        boolean negated = tokens.tryTake("NOT");
        if (tokens.tryTake("BETWEEN")) {
            Expression low = order(left, negated ? "<" : ">=", sum());
            tokens.expect("AND");
            return decidedBy(negated, List.of(low, order(left, negated ? ">" : "<=", sum())));
        }
        if (tokens.tryTake("IN")) {
            requireNameIfStrict(left);
            return negatedIf(negated, in(left));
        }
        if (tokens.tryTake("LIKE")) {
            requireNameIfStrict(left);
            return negatedIf(negated, like(require(ValueType.TEXT, left)));
        }
        if (negated) {
            throw tokens.refusal(tokens.place(), "expected BETWEEN, IN or LIKE");
        }
        return null;
    }

    private void requireNameIfStrict(Term left) {
        if (isStrict && !left.isName()) {
            throw tokens.refusal(left.place(), "expected a name before IN, LIKE or IS");
        }
    }

    private Expression equality(Term left, boolean wanted, Term right) {
        Expression other = left.type() == ValueType.ANY ? right.value() : require(left.type(), right);
        // A search is exempt, because it converts the string when it meets a JSON number.
        if (wanted
                && searchNames == null
                && left.isName()
                && other instanceof Term.Constant constant
                && Values.unwrapped(constant.value()) instanceof String text) {
            return new Equalities(left, new HashSet<>(Set.of(text)));
        }
        return message -> Values.equal(left.value().of(message), other.of(message), wanted);
    }

    private Expression order(Term left, String operator, Term right) {
        Expression a = require(ValueType.NUMBER, left);
        Expression b = require(ValueType.NUMBER, right);
        IntPredicate wanted = ORDERS.get(operator);
        return message -> Values.ordered(a.of(message), b.of(message), wanted);
    }

    private Expression in(Term left) {
        tokens.expect("(");
        Expression listed =
                isStrict || tokens.kind() == Kind.TEXT ? inTexts(require(ValueType.TEXT, left)) : inNumbers(left);
        tokens.expect(")");
        return listed;
    }

    private Expression inTexts(Expression value) {
        Set<String> texts = new HashSet<>();
        int cost = tokens.cost();
        do {
            texts.add(text());
            tokens.resetCost(cost);
        } while (tokens.tryTake(","));
        return message -> Values.test(value.of(message), texts::contains);
    }

    private Expression inNumbers(Term left) {
        List<Number> numbers = new ArrayList<>();
        do {
            numbers.add(number(tokens.tryTake("-") ? "-" : ""));
        } while (tokens.tryTake(","));
        Expression operand = require(ValueType.NUMBER, left);
        return message -> {
            Object value = operand.of(message);
            Number found = Values.number(value);
            return Values.isUnknown(value)
                    ? null
                    : found != null && numbers.stream().anyMatch(n -> Values.equal(found, n, true));
        };
    }

    private Expression like(Expression value) {
        int place = tokens.place();
        try {
            LikePattern pattern = new LikePattern(text(), tokens.tryTake("ESCAPE") ? escape() : LikePattern.NO_ESCAPE);
            patternChars += tokens.place() - place;
            return message -> Values.test(value.of(message), pattern::matches);
        } catch (IllegalArgumentException e) {
            throw tokens.refusal(place, e.getMessage());
        }
    }

    private int escape() {
        int place = tokens.place();
        int[] characters = text().codePoints().toArray();
        if (characters.length != 1) {
            throw tokens.refusal(place, "expected one character after ESCAPE");
        }
        return characters[0];
    }

    private Term sum() {
        return chain("+", "-", () -> chain("*", "/", this::signed));
    }

    private Term chain(String operator, String inverse, Supplier<Term> operand) {
        Term first = operand.get();
        StringBuilder operators = new StringBuilder();
        List<Expression> operands = new ArrayList<>();
        while (tokens.isAt(operator) || tokens.isAt(inverse)) {
            subtracted |= tokens.isAt("-");
            operators.append(tokens.take());
            operands.add(require(ValueType.NUMBER, operand.get()));
        }
        if (operands.isEmpty()) {
            return first;
        }
        return new Term(
                ValueType.NUMBER,
                first.place(),
                new Calculation(require(ValueType.NUMBER, first), operators.toString(), operands, isStrict));
    }

    private record Calculation(Expression first, String operators, List<Expression> operands, boolean isStrict)
            implements Expression {

        @Override
        public Object of(Candidate message) {
            Object result = first.of(message);
            for (int i = 0; i < operands.size(); i++) {
                Object operand = operands.get(i).of(message);
                result = isStrict
                        ? Values.calculateAsJava(result, operators.charAt(i), operand)
                        : Values.calculate(result, operators.charAt(i), operand);
            }
            return result;
        }
    }

    private Term signed() {
        int place = tokens.place();
        if (!tokens.isAt("+") && !tokens.isAt("-")) {
            return operand(place);
        }
        String sign = tokens.take();
        if (tokens.kind() == Kind.NUMBER) {
            return Term.constant(ValueType.NUMBER, place, number(sign));
        }
        Expression operand = require(ValueType.NUMBER, nested(this::signed));
        return new Term(ValueType.NUMBER, place, new Calculation(message -> 0L, sign, List.of(operand), isStrict));
    }

    private Term operand(int place) {
        if (tokens.tryTake("(")) {
            Term inner = nested(this::or);
            tokens.expect(")");
            return inner;
        }
        if (tokens.isAt("TRUE") || tokens.isAt("FALSE")) {
            return Term.constant(ValueType.CONDITION, place, Boolean.valueOf(tokens.take()));
        }
        return switch (tokens.kind()) {
            case TEXT -> Term.constant(ValueType.TEXT, place, isStrict ? new Values.Text(text()) : text());
            case NUMBER -> Term.constant(ValueType.NUMBER, place, number(""));
            case NAME -> named(tokens.take(), place);
            case QUOTED_NAME -> header(tokens.take(), place);
            case SYMBOL, END ->
                throw tokens.refusal(
                        place,
                        tokens.isAt("NULL")
                                ? "cannot compare with NULL; write IS NULL or IS NOT NULL"
                                : "expected a name, a number or text in single quotes");
        };
    }

    private Term named(String name, int place) {
        names++;
        usesAttempt |= name.equals("JMSXDeliveryCount") || (!isStrict && name.equals("attempt"));
        Term term = isStrict
                ? Term.strictlyNamed(name, place)
                : Term.named(name, place, searchNames == null ? Term::header : this::field);
        return term.withName(name);
    }

    private Term header(String name, int place) {
        names++;
        if (searchNames != null) {
            searchNames.addHeader(name);
        }
        return Term.header(name, place).withName('"' + name + '"');
    }

    private Term field(String name, int place) {
        Term field = searchNames.addField(name, place);
        if (field.value() instanceof SearchNames.Element found) {
            element = found;
        }
        return field;
    }

    private String text() {
        if (tokens.kind() != Kind.TEXT) {
            throw tokens.refusal(tokens.place(), "expected text in single quotes");
        }
        return tokens.take();
    }

    /** Parses a numeric literal in Java syntax. */
    private Number number(String sign) {
        int place = tokens.place();
        if (tokens.kind() != Kind.NUMBER) {
            throw tokens.refusal(place, "expected a list of numbers, or a list of strings in single quotes");
        }
        String literal = tokens.take().toLowerCase(Locale.ROOT).replaceAll("(?<=\\p{XDigit})_++(?=\\p{XDigit})", "");
        try {
            if (isStrict && literal.matches("0x\\p{XDigit}{16}l")) {
                // As in Java, the highest bit is the sign.
                return new BigInteger(sign + literal.substring(2, 18), 16).longValue();
            }
            if (literal.matches("(\\d+|0x\\p{XDigit}+)l?")) {
                return Long.decode(sign + literal.replace("l", ""));
            }
            if (literal.matches("0b[01]+l?")) {
                return Long.valueOf(sign + literal.substring(2).replace("l", ""), 2);
            }
            if (isStrict && literal.endsWith("f")) {
                return Float.valueOf(sign + literal);
            }
            return Double.valueOf(sign + literal);
        } catch (NumberFormatException e) {
            throw tokens.refusal(place, "expected a 64-bit number, such as 57 or 7.5E3; text goes in single quotes");
        }
    }

    private Term nested(Supplier<Term> part) {
        if (++depth > DEPTH_MAX) {
            throw tokens.refusal(tokens.place(), "a filter may be nested at most " + DEPTH_MAX + " deep; flatten it");
        }
        Term term = part.get();
        depth--;
        return term;
    }

    private Expression require(ValueType type, Term term) {
        if (term.type() != type && term.type() != ValueType.ANY) {
            String hint = subtracted ? "; a name with a hyphen goes in double quotes, as in \"content-type\"" : "";
            if (subtracted && searchNames != null) {
                hint += " for a header or $.\"order-id\" for a JSON field";
            }
            throw tokens.refusal(term.place(), "expected " + type.words + " but found " + term.type().words + hint);
        }
        return term.value();
    }
}
