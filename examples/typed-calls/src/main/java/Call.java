import java.util.Optional;

/** The seven intents of the SNIPS data set, with their slots. */
sealed interface Call {
    record AddToPlaylist(Optional<String> playlist, Optional<String> playlistOwner, Optional<String> musicItem,
            Optional<String> artist, Optional<String> entityName) implements Call {}

    record BookRestaurant(Optional<String> restaurantType, Optional<String> partySizeNumber, Optional<String> timeRange,
            Optional<String> state, Optional<String> city, Optional<String> country, Optional<String> restaurantName,
            Optional<String> partySizeDescription, Optional<String> spatialRelation, Optional<String> servedDish,
            Optional<String> cuisine, Optional<String> sort, Optional<String> facility,
            Optional<String> poi) implements Call {}

    record GetWeather(Optional<String> timeRange, Optional<String> city, Optional<String> country,
            Optional<String> state, Optional<String> conditionTemperature, Optional<String> conditionDescription,
            Optional<String> geographicPoi, Optional<String> currentLocation,
            Optional<String> spatialRelation) implements Call {}

    record PlayMusic(Optional<String> artist, Optional<String> musicItem, Optional<String> service,
            Optional<String> year, Optional<String> sort, Optional<String> track, Optional<String> album,
            Optional<String> playlist, Optional<String> genre) implements Call {}

    record RateBook(Optional<String> ratingValue, Optional<String> ratingUnit, Optional<String> bestRating,
            Optional<String> objectName, Optional<String> objectSelect, Optional<String> objectType,
            Optional<String> objectPartOfSeriesType) implements Call {}

    record SearchCreativeWork(Optional<String> objectName, Optional<String> objectType) implements Call {}

    record SearchScreeningEvent(Optional<String> movieName, Optional<String> movieType, Optional<String> objectType,
            Optional<String> spatialRelation, Optional<String> locationName, Optional<String> objectLocationType,
            Optional<String> timeRange) implements Call {}
}
