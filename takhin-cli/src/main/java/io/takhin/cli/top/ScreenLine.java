package io.takhin.cli.top;

import io.takhin.cli.output.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A line of styled pieces, cut at the right edge of the screen. */
final class ScreenLine {

    private record Piece(String text, UnaryOperator<String> paint) {}

    private final List<Piece> pieces = new ArrayList<>();
    private int length;

    ScreenLine add(String text) {
        return add(text, UnaryOperator.identity());
    }

    ScreenLine add(String text, UnaryOperator<String> paint) {
        pieces.add(new Piece(text, paint));
        length += Text.width(text);
        return this;
    }

    /** Adds a right-aligned piece if it fits. */
    ScreenLine end(String text, int screenWidth) {
        int room = screenWidth - length - Text.width(text);
        return room < 2 ? this : add(" ".repeat(room) + text);
    }

    /** The text with escape sequences for colours. */
    String clipped(int screenWidth) {
        var line = new StringBuilder();
        int left = screenWidth;
        for (var piece : pieces) {
            int width = Text.width(piece.text);
            if (width <= left) {
                line.append(piece.paint.apply(piece.text));
                left -= width;
            } else {
                int cut = piece.text.offsetByCodePoints(0, left);
                line.append(piece.paint.apply(piece.text.substring(0, cut)));
                return line.toString();
            }
        }
        return line.toString();
    }
}
